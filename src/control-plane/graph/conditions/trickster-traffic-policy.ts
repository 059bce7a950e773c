import { aboutField, detailed, type Message, messageText } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of a TricksterTrafficPolicy at one of its targets. */
export const tricksterTrafficConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  targetNotFound: reporter('Accepted', 'False', 'TargetNotFound'),
  invalid: reporter('Accepted', 'False', 'Invalid'),

  /** Events report what is skipped. The text is repeated here, because Events expire. */
  resolvedRefs: (skipped?: Message): Condition =>
    condition(
      'ResolvedRefs',
      'True',
      'ResolvedRefs',
      `All references of the policy are resolved${skipped ? `, but ${messageText(skipped)}` : ''}`,
    ),
  refNotFound: reporter('ResolvedRefs', 'False', 'RefNotFound'),

  /** A warning: most issuers put an audience into every token. */
  noAudience: (field: string): Condition =>
    reporting(
      'NoAudience',
      'True',
      'NoAudienceOrClaim',
      aboutField(
        field,
        'checks neither audiences nor a value of aud, azp or client_id in requiredClaims, so it refuses every token that has an aud claim',
      ),
    ),
  /** A warning: the operator's limit is lower, and applies. */
  bodyLimitCapped: (setting: string, bytes: number): Condition =>
    reporting(
      'BodyLimitCapped',
      'True',
      'ListenerLimit',
      aboutField(
        'spec.requestBody.maxSize',
        `allows more than the operator's ${setting}, which limits requests to ${bytes} bytes`,
      ),
    ),
  /** A note: Gateways with both kinds of listeners are normal. */
  httpOnly: (fields: readonly string[], listeners: string): Condition =>
    reporting(
      'HTTPOnly',
      'True',
      'StreamListener',
      detailed(
        `Only HTTP requests are subject to ${fields.map((field) => `spec.${field}`).join(', ')}, and not the TCP, TLS or UDP traffic of ${listeners}`,
        { field: `spec.${fields[0] ?? ''}` },
      ),
    ),
  loginConflict: reporter('LoginConflict', 'True', 'ConflictingPolicy'),
  unknownStandbys: (names: readonly string[]): Condition =>
    reporting(
      'FailoverIncomplete',
      'True',
      'StandbyNotFound',
      aboutField(
        'spec.backends.failover.standbys',
        `names ${names.join(', ')}, but a targeted route has no such backendRef with weight 0`,
      ),
    ),
  failoverUnguarded: (backend: string): Condition =>
    reporting(
      'FailoverIncomplete',
      'True',
      'ExternalAuthDiffers',
      aboutField(
        'spec.backends.failover',
        `cannot use backendRef ${backend}, which lacks an ExternalAuth filter of a backendRef that it would replace`,
      ),
    ),
  failoverWaits: (backend: string): Condition =>
    reporting(
      'FailoverIncomplete',
      'True',
      'WaitsForEndpoints',
      aboutField(
        'spec.backends.failover',
        `is ignored on the rules with backendRef ${backend}, for which another policy sets waitForEndpoints`,
      ),
    ),
  effective: (): Condition => condition('Effective', 'True', 'Effective', 'The policy is in effect'),
  filtersDisabled: (): Condition =>
    reporting(
      'Effective',
      'False',
      'FiltersDisabled',
      'Requests get 500 at Gateways whose class lacks the parameter filters: true',
    ),
  closed: (target: string, hasStreams: boolean): Condition =>
    condition(
      'Effective',
      'False',
      'Closed',
      `The policy restricts access but cannot be applied, so requests for ${target} get 500${hasStreams ? ', and new TCP, TLS and UDP connections are refused' : ''}; see its Accepted condition`,
    ),
  notAccepted: (): Condition =>
    condition('Effective', 'False', 'NotAccepted', 'The policy is not in effect; see its Accepted condition'),
  notClaimed: (target: string, needsHttp: boolean): Condition =>
    reporting(
      'Effective',
      'False',
      'NotClaimed',
      detailed(
        `No ${needsHttp ? 'HTTPRoute or GRPCRoute' : 'route'} served by this controller uses ${target}; check spec.targetRefs`,
        {
          field: 'spec.targetRefs',
        },
      ),
    ),
} as const;
