import type { ExternalAuth } from '../../shared/ir/http-filter.js';
import type { RequestStep } from '../exchange/exchange.js';
import { CONTINUE } from '../exchange/contracts/step-outcome.js';
import { withHyphens } from '../exchange/message/field-spellings.js';
import type { ControlSlot } from './control-slot.js';

interface RuleAuthentication {
  readonly isLimit: (slot: ControlSlot) => boolean;
  readonly authenticators: readonly ControlSlot[];
  readonly authorizations: readonly ExternalAuth[];
}

/**
 * A limit by address runs before authentication, to slow down guessing. A limit by identity runs after it, because a client
 * can send any identity header. Keys and headers can change while the rule stays compiled, so each limit gets a step at both
 * positions and the request decides which one counts.
 *
 * @returns `early` has one step for each slot.
 */
export function deferLimits(
  slots: readonly ControlSlot[],
  { isLimit, authenticators, authorizations }: RuleAuthentication,
): { readonly early: readonly RequestStep[]; readonly late: readonly RequestStep[] } {
  if (authenticators.length + authorizations.length === 0) return { early: slots, late: [] };
  const isIdentityHeader = (name: string): boolean =>
    authenticators.some(({ control }) => control?.identityFields?.has(name)) ||
    authorizations.some((filter) => maySet(filter, name));
  const stepOf = (slot: ControlSlot, isLate: boolean): RequestStep => ({
    run: (exchange) => {
      const needsIdentity = slot.control?.needsIdentity?.(isIdentityHeader) ?? false;
      return needsIdentity === isLate ? slot.run(exchange) : CONTINUE;
    },
  });
  return {
    early: slots.map((slot) => (isLimit(slot) ? stepOf(slot, false) : slot)),
    late: slots.filter(isLimit).map((slot) => stepOf(slot, true)),
  };
}

/** A gRPC service may set any header. */
function maySet(filter: ExternalAuth, name: string): boolean {
  return filter.protocol === 'grpc' || listsHeader(filter, name);
}

export function listsHeader({ allowedResponseHeaders: names }: ExternalAuth, name: string): boolean {
  return names.some((one) => withHyphens(one.toLowerCase()) === withHyphens(name));
}
