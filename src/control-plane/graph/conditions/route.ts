import { detailed, type Message, prefixed } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of a route at one of its parents. */
export const routeConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The route is accepted'),
  noMatchingParent: reporter('Accepted', 'False', 'NoMatchingParent'),
  notAllowedByListeners: reporter('Accepted', 'False', 'NotAllowedByListeners'),
  noMatchingListenerHostname: (hostnames: readonly string[]): Condition =>
    reporting(
      'Accepted',
      'False',
      'NoMatchingListenerHostname',
      detailed(`No hostname in spec.hostnames (${hostnames.join(', ')}) matches a listener of the parent`, {
        field: 'spec.hostnames',
      }),
    ),
  unsupportedValue: reporter('Accepted', 'False', 'UnsupportedValue'),
  incompatibleFilters: reporter('Accepted', 'False', 'IncompatibleFilters'),
  /** The host belongs to another namespace on the shared address. */
  hostnameConflict: reporter('Accepted', 'False', 'HostnameConflict'),
  /** HTTPRoute and GRPCRoute with a common hostname on one listener: the older one is accepted. */
  routeConflict: reporter('Accepted', 'False', 'RouteConflict'),

  /** Another implementation's policy restricts access, so the route fails closed. */
  policyNotApplied: reporter('Accepted', 'False', 'PolicyNotApplied'),
  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the route are resolved'),
  invalidKind: reporter('ResolvedRefs', 'False', 'InvalidKind'),
  backendNotFound: reporter('ResolvedRefs', 'False', 'BackendNotFound'),
  /** The TricksterFilter of an ExtensionRef is missing or not accepted. */
  filterNotFound: reporter('ResolvedRefs', 'False', 'FilterNotFound'),
  /** The TricksterTrafficPolicy of an ExtensionRef is missing, is not accepted, or does not apply to the rule. */
  requiredPolicyMissing: reporter('ResolvedRefs', 'False', 'RequiredPolicyMissing'),
  /** A rate limit counts by a header that only the ExternalAuth of a backendRef sets. */
  identityNotAvailable: reporter('ResolvedRefs', 'False', 'IdentityNotAvailable'),
  refNotPermitted: reporter('ResolvedRefs', 'False', 'RefNotPermitted'),
  /** The backend uses an unsupported protocol, or TLS to it cannot be set up. */
  unsupportedProtocol: reporter('ResolvedRefs', 'False', 'UnsupportedProtocol'),

  /** A rule fails closed, because one of its steps has no safe position. The policy to edit gets this condition too. */
  implicitStepOrder: reporter('ImplicitStepOrder', 'True', 'PhaseNotSet'),

  /** The message must start with `Dropped Rule` (RouteConditionPartiallyInvalid). */
  partiallyInvalid: (
    reason: 'UnsupportedValue' | 'IncompatibleFilters' | 'PolicyNotApplied',
    problem: Message,
  ): Condition => reporting('PartiallyInvalid', 'True', reason, prefixed('Dropped', problem, ' ')),
} as const;

/** A new route waits for its policies. Only the running gateway knows that a route is new. */
export const ROUTE_PENDING: Condition = reporting(
  'Accepted',
  'Unknown',
  'Pending',
  detailed(
    'The route is new, and its policies may still arrive. It is served once no route or policy of its namespace has been created or deleted for kubernetes.settle_time',
    { id: 'RoutePending' },
  ),
);
