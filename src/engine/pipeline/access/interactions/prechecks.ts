/**
 * A precheck is an additional, early run of a TricksterFilter, before the steps of a less trusted owner. It may deny
 * the request, and it hides the values that the filter removes. Its other edits are discarded.
 */
import type { RuleControl } from '../../../../shared/ir/request-order.js';
import { type Caller, isVerifiedHeader } from '../../exchange/authentication/caller.js';
import {
  containsAny,
  difference,
  removals,
  restore,
  type Snapshot,
  snapshotOf,
  withhold,
} from '../../exchange/steps/request-edits.js';
import { CONTINUE, RESPONDED } from '../../exchange/steps/step-outcome.js';
import type { RequestStep, StepExchange } from '../../exchange/exchange.js';
import type { ControlSlot } from '../control-slot.js';
import { checkpoint, alwaysContinue, revertHeaders } from './edits.js';
import { historyOf } from '../../exchange/steps/step-history.js';

const KEPT_UNCHECKED = 'a TricksterFilter keeps a value that its precheck has hidden from other guards';
const KEPT_UNCHECKED_FIX = 'Attach the filter and those guards at the same level.';

/** Restores the values that the precheck has hidden, because the filter needs them for its regular run. */
export const RESTORE_PRECHECKED = alwaysContinue(({ request, history }) => {
  if (!history?.prechecked) return;
  restore(request, history.prechecked);
  history.unchecked = history.prechecked;
});

/**
 * Refuses the request if it still has a value that the precheck hid from the guards. That value must not reach the
 * backend unchecked, and dropping it would change the filter's result.
 */
export const REFUSE_UNCHECKED: RequestStep = {
  run: (exchange) => {
    const { request, history } = exchange;
    if (!history?.unchecked || !containsAny(request, history.unchecked)) return CONTINUE;
    // Hide the value again, because the Service of an error page gets this request.
    withhold(request, history.unchecked);
    exchange.refuse('step-order-conflict', KEPT_UNCHECKED, { fix: KEPT_UNCHECKED_FIX });
    return RESPONDED;
  },
};

/** Runs filters only for their verdicts and removals. Each filter sees the edits of the previous ones. */
export function prechecking(filters: readonly RequestStep[]): RequestStep {
  return {
    run: (exchange) => {
      const { request } = exchange;
      RESTORE_PRECHECKED.run(exchange);
      const before = snapshotOf(request);
      const undo = checkpoint(exchange);
      if (!filters.every((step) => step.run(exchange) === CONTINUE)) return RESPONDED;
      const removed = removals(before, request);
      undo();
      historyOf(exchange).prechecked = removed;
      withhold(request, removed);
      return CONTINUE;
    },
  };
}

/**
 * True for IP ACLs, GeoIP rules without a header, rate and body limits, the firewall, and built-in
 * authenticators. Their steps may run twice for one request. A rate limit still counts the request once.
 */
export function isBuiltInGuard({ stage, role, isSelfContained }: RuleControl): boolean {
  return stage === 'access' && isSelfContained === true && role !== 'edit';
}

/**
 * Delays the response of a precheck until the built-in guards have run, as for a filter without a precheck. The
 * precheck first runs as a trial. If it would respond, the guards run early, and the precheck runs again with the
 * authenticated identity.
 *
 * @param precheck builds the precheck step. It wraps each filter that may respond with `decide`, so that the step
 * can be built both as the trial and as the real run.
 */
export function respondingAfter(
  guards: readonly RequestStep[],
  precheck: (decide: (slot: ControlSlot) => RequestStep) => RequestStep,
): readonly RequestStep[] {
  const final = precheck((slot) => slot);
  if (guards.length === 0) return [final];
  const responding = new WeakSet<StepExchange>();
  const waiting = new WeakMap<
    StepExchange,
    { readonly before: Snapshot; readonly caller: Caller | undefined }
  >();
  const trial = precheck((slot) =>
    alwaysContinue((exchange) => {
      if (slot.control?.attempt?.(exchange, () => false) !== CONTINUE) responding.add(exchange);
    }),
  );
  const begin = alwaysContinue((exchange) => {
    trial.run(exchange);
    if (responding.delete(exchange))
      waiting.set(exchange, { before: snapshotOf(exchange.request), caller: exchange.caller });
  });
  const decide: RequestStep['run'] = (exchange) => {
    const former = waiting.get(exchange);
    if (!former) return CONTINUE;
    waiting.delete(exchange);
    const logins = { before: former.before, after: snapshotOf(exchange.request) };
    if (final.run(exchange) !== CONTINUE) return RESPONDED;
    // The guards run again at their own positions.
    revertHeaders(exchange.request.fields, logins, () => false);
    exchange.caller = former.caller;
    return CONTINUE;
  };
  const early = guards.map((guard): RequestStep => ({
    run: (exchange) => (waiting.has(exchange) ? guard.run(exchange) : CONTINUE),
  }));
  return [begin, ...early, { run: decide }];
}

/** Hides credentials and unverified identity headers from a step that precedes their authenticator. */
export function concealing(step: RequestStep, isIdentityHeader: (name: string) => boolean): RequestStep {
  return {
    run: (exchange) => {
      const { request, credentials, caller } = exchange;
      const showCredentials = credentials?.hideAll();
      const before = snapshotOf(request);
      before.fields.forEach((name) => {
        if (isIdentityHeader(name) && !isVerifiedHeader(caller, name)) request.fields.remove(name);
      });
      const hidden = difference(before, request);
      const outcome = step.run(exchange);
      if (outcome === RESPONDED || exchange.closed) return outcome;
      restore(request, hidden);
      showCredentials?.();
      return outcome;
    },
  };
}

/**
 * Reveals hidden credentials and prechecked values until `verify` has its result. Use it only for built-in verifiers,
 * which pass the request to no other party.
 */
export function withNothingHidden<T>(exchange: StepExchange, verify: () => T | Promise<T>): T | Promise<T> {
  const prechecked = exchange.history?.prechecked;
  const hideCredentials = exchange.credentials?.showAll();
  if ((!hideCredentials && !prechecked) || exchange.closed) return verify();
  const hide = (): void => {
    if (prechecked && !exchange.closed) withhold(exchange.request, prechecked);
    hideCredentials?.();
  };
  if (prechecked) restore(exchange.request, prechecked);
  const result = verify();
  if (result instanceof Promise) return result.finally(hide);
  hide();
  return result;
}
