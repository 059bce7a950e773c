/** Runs the controls of a rule at their trust levels, so that none has to check what it may see. */
import { DOMAIN_CREDENTIALS } from '../../../controls/authentication/step.js';
import { TRUST_LEVELS, type TrustLevel } from '../../../shared/ir/request-order.js';
import { Credentials, type CredentialSource } from '../exchange/client/credentials.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import type { StepExchange, RequestStep, RuleEntry } from '../exchange/exchange.js';
import type { ControlSlot } from './control-slot.js';

interface RuleTrust {
  /** The key of the control behind each step. */
  readonly keys: readonly string[];
  /** A control that is not listed belongs to the route. */
  readonly trustLevels: Readonly<Record<string, TrustLevel>>;
  readonly authenticators: readonly ControlSlot[];
  /** Authenticators of the host that do not run for this rule. Browsers send their credentials anyway. */
  readonly skipped: readonly ControlSlot[];
}

/** @param steps the steps up to the last one that may need credentials. No step after them sees any. */
export function trustSteps(
  steps: readonly RequestStep[],
  { keys, trustLevels, authenticators, skipped }: RuleTrust,
): Pick<RuleEntry, 'claimCredentials'> & { readonly steps: readonly RequestStep[] } {
  if (authenticators.length + skipped.length === 0) return { steps };
  const levelOf = (key: string): TrustLevel => trustLevels[key] ?? 'route';
  const levels = keys.slice(0, steps.length).map(levelOf);
  const lowest = TRUST_LEVELS.find((level) => levels.includes(level)) ?? 'route';
  const claim = (exchange: StepExchange, key: string, source: CredentialSource | undefined): void => {
    if (source) (exchange.credentials ??= new Credentials(exchange)).claim(source, levelOf(key));
  };
  return {
    claimCredentials: (exchange) => {
      for (const { key, control } of authenticators) claim(exchange, key, control?.credentials);
      for (const { key, control } of skipped) claim(exchange, key, inHeaders(control?.credentials));
      exchange.credentials?.showTo(lowest);
    },
    steps: [
      ...steps.flatMap((step, index) => {
        const level = levels[index] ?? lowest;
        return level === (levels[index - 1] ?? lowest) ? [step] : [showingTo(level), step];
      }),
      SEAL,
    ],
  };
}

/**
 * The filters of a listener run before the route is known, so they get no credentials of any more trusted authenticator
 * on the host.
 */
export function claimForListener(
  level: TrustLevel,
  trustLevels: RuleTrust['trustLevels'],
  slotOf: (key: string) => ControlSlot,
): RuleEntry['claimCredentials'] {
  const above = Object.entries(trustLevels)
    .filter(([, owner]) => TRUST_LEVELS.indexOf(owner) > TRUST_LEVELS.indexOf(level))
    .map(([key, owner]) => [slotOf(key), owner] as const);
  return (exchange) => {
    const credentials = (exchange.credentials ??= new Credentials(exchange));
    credentials.claimUntilRouted(DOMAIN_CREDENTIALS, 'gateway');
    for (const [{ control }, owner] of above)
      if (control?.credentials) credentials.claimUntilRouted(control.credentials, owner);
    credentials.showTo(level);
  };
}

function showingTo(level: TrustLevel): RequestStep {
  return {
    run: ({ credentials }) => {
      credentials?.showTo(level);
      return CONTINUE;
    },
  };
}

const SEAL: RequestStep = {
  run: ({ credentials }) => {
    credentials?.seal();
    return CONTINUE;
  },
};

/** A redirect must keep a token in the URL, because the client repeats the request with the new one. */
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
