/**
 * Keeps clients from forging an identity. The client's values of an authenticator's identity headers are
 * removed before any step of that authenticator's owner can read them.
 */
import { isCredentialName } from '../../../shared/ir/credential-names.js';
import { type ExternalAuth, receivesHeader } from '../../../shared/ir/http-filter.js';
import {
  authenticates,
  controlsOf,
  isControl,
  isInSnippetPolicy,
  type RuleControl,
  type RuleStep,
  TRUST_LEVELS,
  type TrustLevel,
} from '../../../shared/ir/request-order.js';
import type { StepExchange } from '../exchange/exchange.js';
import { removeEverySpelling } from '../exchange/message/field-spellings.js';
import { historyOf, STEP_HISTORY } from '../exchange/steps/step-history.js';
import { FieldList } from '../exchange/message/fields.js';
import { IdentityFields } from '../exchange/message/identity-fields.js';
import type { CompiledControl } from './compiled-control.js';
import { isForwardingHeader } from '../exchange/client-address/resolve-client.js';
import { isSameName } from '../../../shared/formats/http/header-names.js';

/** An authenticator that sets identity headers. Its control may be replaced without recompiling the rule. */
export interface IdentitySource {
  readonly slot: { readonly control: Pick<CompiledControl, 'identityFields' | 'release'> | undefined };
  readonly owner: TrustLevel;
  /** The index of the step before which the identity headers are removed. Default: 0. */
  readonly position?: number;
  /**
   * Whether the authentication service may see the client's values ("claims") of the headers that it returns.
   * False if a more trusted step could delete those values.
   */
  readonly keepsClaims?: boolean;
}

/**
 * Returns the index of the step before which an authenticator's identity headers are removed. That is after the
 * header ACLs, snippets and services of more trusted owners. Otherwise a route could hide any header from those
 * steps by declaring it an identity header. The removal for a built-in login does not wait for a policy with a
 * snippet, because a snippet can pass the client's value on as an identity.
 *
 * @param earlier the steps before the authenticator.
 */
export function removalPosition(
  earlier: readonly RuleStep[],
  { owner, isSelfContained: isBuiltIn }: Pick<RuleControl, 'owner' | 'isSelfContained'>,
): number {
  const isTrustedReader = (step: RuleStep, index: number): boolean =>
    isControl(step) &&
    step.stage === 'access' &&
    step.isSelfContained !== true &&
    TRUST_LEVELS.indexOf(step.owner) > TRUST_LEVELS.indexOf(owner) &&
    !(isBuiltIn === true && isInSnippetPolicy(earlier, index));
  return earlier.findLastIndex(isTrustedReader) + 1;
}

export function sourcesOf(
  services: readonly ExternalAuth[],
  steps: readonly RuleStep[] = [],
): readonly IdentitySource[] {
  const position = removalPosition(steps, { owner: 'route' });
  const hasService = controlsOf(steps).some((step) => authenticates(step) && step.isSelfContained !== true);
  const ofServices = services.flatMap(({ allowedRequestHeaders, allowedResponseHeaders }, index) => {
    // The client's value is kept in two cases. If the service both receives and returns the header, it verifies and
    // replaces the value. If the header is a credential, an earlier service may have to verify it.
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

/**
 * Marks the keys and tokens that a listener's ExternalAuth verifies as credentials, so that they are not removed as the
 * identity headers of a later authenticator.
 */
export function credentialsFor(services: readonly ExternalAuth[], owner: TrustLevel): IdentitySource {
  const names = services.flatMap((one) => one.allowedRequestHeaders).filter(isCredentialName);
  return { slot: { control: { identityFields: new IdentityFields([], names) } }, owner };
}

/**
 * Returns a function that removes the identity headers whose removal position is `at`, or undefined if there are none.
 */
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
      // Keep a header that is already verified, by a listener's filter or by the previous rule of a rerouted
      // request.
      const isVerified = caller?.identity.some((text, index) => index % 2 === 0 && isSameName(text, name));
      if (isVerified === true) continue;
      // After a reroute, drop the client's value that was saved for the previous rule's authenticator.
      if (!claimed.includes(name)) STEP_HISTORY.get(exchange)?.claims?.remove(name);
      else
        for (const value of request.fields.getAll(name))
          (historyOf(exchange).claims ??= new FieldList()).add(name, value);
      removeEverySpelling(request.fields, name);
    }
  };
}

/**
 * Whether the client's value of a header is saved for the service that returns this header. False if another
 * authenticator sets the header too, because the service could mistake the client's value for a verified one.
 */
function isForOwnService(sources: readonly IdentitySource[], name: string): boolean {
  const [only, other] = sources.filter(({ slot }) => slot.control?.identityFields?.has(name));
  return !other && only?.keepsClaims === true && only.slot.control?.identityFields?.isReturned(name) === true;
}

/**
 * The identity headers to remove up to position `at`. Credentials are kept for their authenticator. Forwarding headers
 * are kept because the gateway has already checked them.
 */
function namesDueBy(sources: readonly IdentitySource[], at: number): readonly string[] {
  return sources.flatMap(({ slot: { control }, owner, position = 0 }) => {
    if (position > at) return [];
    // A header is kept if an authenticator of the same or a more trusted owner reads it as a credential. A control
    // with `release` keeps it for less trusted owners too, because that control removes the header itself on exempt
    // paths.
    const lowest = control && 'release' in control ? 0 : TRUST_LEVELS.indexOf(owner);
    const readers = sources.filter((other) => TRUST_LEVELS.indexOf(other.owner) >= lowest);
    return (control?.identityFields?.names ?? [])
      .filter((name) => !isForwardingHeader(name))
      .filter((name) => !readers.some(({ slot }) => slot.control?.identityFields?.isCredential(name)));
  });
}

export function listsHeader({ allowedResponseHeaders: names }: ExternalAuth, name: string): boolean {
  return names.some((one) => isSameName(one, name));
}

/** Whether one of the services may set this request header. A gRPC service may set any header. */
export function maySetHeader(services: readonly ExternalAuth[], name: string): boolean {
  return services.some((filter) => filter.protocol === 'grpc' || listsHeader(filter, name));
}
