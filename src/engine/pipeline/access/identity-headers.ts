/** A client cannot supply an identity: identity headers are removed before any step of their owner can read them. */
import { isCredentialName } from '../../../shared/ir/credential-names.js';
import { type ExternalAuth, receivesHeader } from '../../../shared/ir/http-filter.js';
import {
  authenticates,
  controlsOf,
  isControl,
  type RuleStep,
  TRUST_LEVELS,
  type TrustLevel,
} from '../../../shared/ir/request-order.js';
import type { StepExchange } from '../exchange/exchange.js';
import { removeEverySpelling, withHyphens } from '../exchange/message/field-spellings.js';
import { historyOf } from '../exchange/steps/step-history.js';
import { FieldList } from '../exchange/message/fields.js';
import { IdentityFields } from '../exchange/message/identity-fields.js';
import type { CompiledControl } from './compiled-control.js';
import { isForwardingHeader } from '../exchange/client-address/resolve-client.js';

/** An authenticator. Its control may be replaced while the rule stays. */
export interface IdentitySource {
  readonly slot: { readonly control: Pick<CompiledControl, 'identityFields' | 'release'> | undefined };
  readonly owner: TrustLevel;
  /** The step before which its headers are removed. Default: the first. */
  readonly position?: number;
  /** Its service may get the client's values of its headers, because no more trusted step can delete them. */
  readonly keepsClaims?: boolean;
}

/**
 * Removal waits for the header ACLs, snippets and services of more trusted owners. Otherwise a route could hide any header
 * from them by calling it an identity.
 *
 * @param earlier the steps before the authenticator.
 */
export function removalPosition(earlier: readonly RuleStep[], owner: TrustLevel): number {
  const isTrustedReader = (step: RuleStep): boolean =>
    isControl(step) &&
    step.stage === 'access' &&
    step.isSelfContained !== true &&
    TRUST_LEVELS.indexOf(step.owner) > TRUST_LEVELS.indexOf(owner);
  return earlier.findLastIndex(isTrustedReader) + 1;
}

export function sourcesOf(
  services: readonly ExternalAuth[],
  steps: readonly RuleStep[] = [],
): readonly IdentitySource[] {
  const position = removalPosition(steps, 'route');
  const hasService = controlsOf(steps).some((step) => authenticates(step) && step.isSelfContained !== true);
  const ofServices = services.flatMap(({ allowedRequestHeaders, allowedResponseHeaders }, index) => {
    // The service verifies and replaces a header in both lists. An earlier one may have to verify a key or token.
    const fields = new IdentityFields(allowedResponseHeaders, [...allowedRequestHeaders, 'x-api-key']);
    const isNeeded = (name: string): boolean =>
      isCredentialName(name) &&
      (hasService || services.slice(0, index).some((one) => receivesHeader(one, name)));
    return fields.names.filter((name) => !fields.isCredential(name) && !isNeeded(name));
  });
  if (ofServices.length === 0) return [];
  return [
    { slot: { control: { identityFields: new IdentityFields(ofServices) } }, owner: 'route', position },
  ];
}

/** The services of a listener verify the client's keys and tokens before a later authenticator replaces them. */
export function credentialsFor(services: readonly ExternalAuth[], owner: TrustLevel): IdentitySource {
  const names = services.flatMap((one) => one.allowedRequestHeaders).filter(isCredentialName);
  return { slot: { control: { identityFields: new IdentityFields([], names) } }, owner };
}

/** Removes the headers that are due before the step at `at`. */
export function identityRemoval(
  all: readonly IdentitySource[],
  at = 0,
): ((exchange: StepExchange) => void) | undefined {
  if (!all.some(({ position = 0 }) => position === at)) return undefined;
  let controls: readonly unknown[] = [];
  let names: readonly string[] = [];
  let claimed: readonly string[] = [];
  const isReplaced = ({ slot }: IdentitySource, index: number): boolean => slot.control !== controls[index];
  return (exchange) => {
    const { request, caller } = exchange;
    if (all.some(isReplaced)) {
      const removed = namesDueBy(all, at - 1);
      names = namesDueBy(all, at).filter((name) => !removed.includes(name));
      claimed = names.filter((name) => isForOwnService(all, name));
      controls = all.map(({ slot }) => slot.control);
    }
    for (const name of names) {
      // A listener's filter, or the rule before a rewrite, may have verified it.
      const isVerified = caller?.identity.some(
        (text, index) => index % 2 === 0 && withHyphens(text) === name,
      );
      if (isVerified === true) continue;
      // A rewrite may have led here from a rule with other authenticators.
      if (!claimed.includes(name)) exchange.history?.claims?.remove(name);
      else
        for (const value of request.fields.getAll(name))
          (historyOf(exchange).claims ??= new FieldList()).add(name, value);
      removeEverySpelling(request.fields, name);
    }
  };
}

/** A service could mistake the client's value for the result of another authenticator that sets the same header. */
function isForOwnService(sources: readonly IdentitySource[], name: string): boolean {
  const [only, other] = sources.filter(({ slot }) => slot.control?.identityFields?.has(name));
  return !other && only?.keepsClaims === true && only.slot.control?.identityFields?.isReturned(name) === true;
}

/** Credentials stay for their authenticator, and so do the forwarding headers, which the gateway has checked itself. */
function namesDueBy(sources: readonly IdentitySource[], at: number): readonly string[] {
  return sources.flatMap(({ slot: { control }, owner, position = 0 }) => {
    if (position > at) return [];
    // A less trusted owner cannot keep a header by calling it a credential, except on paths that are exempt.
    const lowest = control && 'release' in control ? 0 : TRUST_LEVELS.indexOf(owner);
    const readers = sources.filter((other) => TRUST_LEVELS.indexOf(other.owner) >= lowest);
    return (control?.identityFields?.names ?? [])
      .filter((name) => !isForwardingHeader(name))
      .filter((name) => !readers.some(({ slot }) => slot.control?.identityFields?.isCredential(name)));
  });
}

export function listsHeader({ allowedResponseHeaders: names }: ExternalAuth, name: string): boolean {
  return names.some((one) => withHyphens(one.toLowerCase()) === withHyphens(name));
}

/** A gRPC service may set any header. */
export function maySetHeader(services: readonly ExternalAuth[], name: string): boolean {
  return services.some((filter) => filter.protocol === 'grpc' || listsHeader(filter, name));
}
