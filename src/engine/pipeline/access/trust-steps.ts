/** Hides credentials from the steps of less trusted owners, so that no control has to check what it may see. */
import { TRUST_LEVELS, type TrustLevel } from '../../../shared/ir/request-order.js';
import { Credentials, type CredentialSource } from '../exchange/authentication/credentials.js';
import { CONTINUE } from '../exchange/steps/step-outcome.js';
import type { PipelineExchange, RequestStep, RuleEntry } from '../exchange/exchange.js';
import type { ControlSlot, ControlSlots } from './control-slot.js';
import { HAS_PROXY_PASS } from '../exchange/steps/step-slots.js';

interface RuleTrust {
  /** The owner of each control, by key. The default is the route. */
  readonly trustLevels: Readonly<Record<string, TrustLevel>>;
  readonly authenticators: readonly ControlSlot[];
  /** Authenticators of the host that do not run for this rule. Browsers send their credentials anyway. */
  readonly skipped: readonly ControlSlot[];
}

/**
 * Returns a function that registers the credentials of the rule's authenticators, each with its trust level.
 *
 * @param level the trust level of the rule's first steps.
 */
export function claimForRule(
  level: TrustLevel,
  { trustLevels, authenticators, skipped }: RuleTrust,
): RuleEntry['claimCredentials'] {
  if (authenticators.length + skipped.length === 0) return undefined;
  const claim = (exchange: PipelineExchange, key: string, source: CredentialSource | undefined): void => {
    if (source)
      (exchange.credentials ??= new Credentials(exchange)).claim(source, trustLevels[key] ?? 'route');
  };
  return (exchange) => {
    for (const { key, control } of authenticators) claim(exchange, key, control?.credentials);
    for (const { key, control } of skipped) claim(exchange, key, inHeaders(control?.credentials));
    exchange.credentials?.showTo(level);
  };
}

/**
 * Returns a function that hides credentials from the filters of a listener. These filters run before the route is
 * known, so the credentials of every more trusted authenticator on the host are hidden.
 */
export function claimForListener(
  level: TrustLevel,
  trustLevels: RuleTrust['trustLevels'],
  { slotOf, domainCredentials }: ControlSlots,
): RuleEntry['claimCredentials'] {
  const above = Object.entries(trustLevels)
    .filter(([, owner]) => TRUST_LEVELS.indexOf(owner) > TRUST_LEVELS.indexOf(level))
    .map(([key, owner]) => [slotOf(key), owner] as const);
  return (exchange) => {
    const credentials = (exchange.credentials ??= new Credentials(exchange));
    credentials.claimUntilRouted(domainCredentials, 'gateway');
    for (const [{ control }, owner] of above)
      if (control?.credentials) credentials.claimUntilRouted(control.credentials, owner);
    credentials.showTo(level);
  };
}

/**
 * Discards the step's change of the URL if one of the `trusted` controls proxies the request itself
 * (`proxy_pass`). That control has checked the URL, and may add credentials for a backend that the step's
 * owner must not use.
 */
export function keepingUrlOf(trusted: readonly ControlSlot[], step: RequestStep): RequestStep {
  if (trusted.length === 0) return step;
  return {
    run: (exchange) => {
      if (
        HAS_PROXY_PASS.get(exchange) !== true ||
        !trusted.some(({ control }) => control?.ownsBackend?.(exchange))
      )
        return step.run(exchange);
      const { path } = exchange.request;
      const outcome = step.run(exchange);
      if (outcome === CONTINUE && !exchange.closed) exchange.request.path = path;
      return outcome;
    },
  };
}

export function revealCredentialsTo(level: TrustLevel): RequestStep {
  return {
    run: ({ credentials }) => {
      credentials?.showTo(level);
      return CONTINUE;
    },
  };
}

/** Removes the credentials that the backend must not get. No later step sees them. */
export const SEAL: RequestStep = {
  run: ({ credentials }) => {
    credentials?.seal();
    return CONTINUE;
  },
};

/**
 * Limits a credential source to headers. A token in the URL must survive a redirect, because the client repeats the
 * request with the new URL.
 */
function inHeaders(source: CredentialSource | undefined): CredentialSource | undefined {
  const strip = source?.stripOwn ?? source?.strip;
  return (
    strip && {
      strip: (request) => {
        const { path } = request;
        strip(request);
        if (request.path !== path) request.path = path;
      },
    }
  );
}
