import { detailed, type Message, prefixed } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of a route at one of its parents. */
export const routeConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The route is accepted'),
  noMatchingParent: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'NoMatchingParent', problem),
  notAllowedByListeners: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'NotAllowedByListeners', problem),
  noMatchingListenerHostname: (hostnames: readonly string[]): Condition =>
    reporting(
      'Accepted',
      'False',
      'NoMatchingListenerHostname',
      detailed(`No hostname in spec.hostnames (${hostnames.join(', ')}) matches a listener of the parent`, {
        field: 'spec.hostnames',
      }),
    ),
  unsupportedValue: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'UnsupportedValue', problem),
  incompatibleFilters: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'IncompatibleFilters', problem),
  /** The host belongs to another namespace on the shared address. */
  hostnameConflict: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'HostnameConflict', problem),
  /** HTTPRoute and GRPCRoute with a common hostname on one listener: the older one is accepted. */
  routeConflict: (problem: Message): Condition => reporting('Accepted', 'False', 'RouteConflict', problem),

  /** Another implementation's policy restricts access, so the route fails closed. */
  policyNotApplied: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'PolicyNotApplied', problem),
  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the route are resolved'),
  invalidKind: (problem: Message): Condition => reporting('ResolvedRefs', 'False', 'InvalidKind', problem),
  backendNotFound: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'BackendNotFound', problem),
  /** The TricksterFilter of an ExtensionRef is missing or not accepted. */
  filterNotFound: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'FilterNotFound', problem),
  /** The TricksterTrafficPolicy of an ExtensionRef is missing, is not accepted, or does not apply to the rule. */
  requiredPolicyMissing: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'RequiredPolicyMissing', problem),
  /** A rate limit counts by a header that only the ExternalAuth of a backendRef sets. */
  identityNotAvailable: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'IdentityNotAvailable', problem),
  refNotPermitted: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'RefNotPermitted', problem),
  /** The backend uses an unsupported protocol, or TLS to it cannot be set up. */
  unsupportedProtocol: (problem: Message): Condition =>
    reporting('ResolvedRefs', 'False', 'UnsupportedProtocol', problem),

  /** A warning: a step of a rule runs twice, because no policy has chosen its phase. */
  implicitStepOrder: (problem: Message): Condition =>
    reporting('ImplicitStepOrder', 'True', 'PhaseNotSet', problem),

  /** The message must start with `Dropped Rule` (RouteConditionPartiallyInvalid). */
  partiallyInvalid: (
    reason: 'UnsupportedValue' | 'IncompatibleFilters' | 'PolicyNotApplied',
    problem: Message,
  ): Condition => reporting('PartiallyInvalid', 'True', reason, prefixed('Dropped', problem, ' ')),
} as const;
