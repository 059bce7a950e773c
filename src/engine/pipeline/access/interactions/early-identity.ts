/**
 * A TricksterFilter that precedes ExternalAuth may need its result. Such a run is discarded: the service is called ahead
 * of its turn, and the filter runs again with the identity. At its own position, ExternalAuth reuses the verdict.
 */
import type { RuleControl } from '../../../../shared/ir/request-order.js';
import { type Denial, UNCHANGED, type Verdict } from '../../exchange/authentication/authenticator.js';
import { type Caller, joinCallers } from '../../exchange/authentication/caller.js';
import { changedHeaders, copyHeaders, snapshotOf } from '../../exchange/steps/request-edits.js';
import { CONTINUE, RESPONDED, type StepOutcome, SUSPENDED } from '../../exchange/steps/step-outcome.js';
import type { PipelineExchange, RequestStep } from '../../exchange/exchange.js';
import type { PlainRequestHead } from '../../exchange/message/heads.js';
import type { ExternalAuthorization } from '../../filters/external-auth/external-auth.js';
import type { ControlSlot } from '../control-slot.js';
import { maySetHeader } from '../identity-headers.js';
import { checkpoint, revertHeaders } from './edits.js';
import { EarlyReads, type Edit, historyOf } from '../../exchange/steps/step-history.js';

/** An ExternalAuth of the rule that follows a filter. */
export interface LaterService {
  readonly authorization: ExternalAuthorization;
  /** Applies the edits of the steps in between, and returns what the service checks. Undefined if it must not be called. */
  readonly preview: (exchange: PipelineExchange) => PlainRequestHead | undefined;
}

interface EarlyCall {
  /** The filter has yet to run again. */
  isPending: boolean;
  readonly formerCaller: Caller | undefined;
  edit?: Edit;
  denial?: Denial;
}

const earlyCalls = new WeakMap<PipelineExchange, EarlyCall>();

/** @param wrap adds what every run of the filter needs. */
export function withIdentity(
  { owner, isListed }: RuleControl,
  slot: ControlSlot,
  later: readonly LaterService[],
  wrap: (step: RequestStep) => RequestStep,
): readonly RequestStep[] {
  const attempt = (isFinal: (exchange: PipelineExchange) => boolean): RequestStep =>
    wrap(
      watching({
        run: (exchange) => slot.control?.attempt?.(exchange, () => isFinal(exchange)) ?? slot.run(exchange),
      }),
    );
  const [next] = later;
  if (!next) return [attempt(() => true)];
  // Only the filter of a route's policy needs a login to respond.
  const needsLogin = owner === 'route' && isListed !== true;
  const first = attempt((exchange) => owner !== 'route' || (!needsLogin && !readsIdentity(exchange, later)));
  const second = attempt((exchange) => !needsLogin || !earlyCalls.get(exchange)?.denial);
  const runFirst = (exchange: PipelineExchange): StepOutcome => {
    const known = earlyCalls.get(exchange);
    if (known) {
      known.isPending = true;
      return CONTINUE;
    }
    const undo = checkpoint(exchange);
    const outcome = first.run(exchange);
    if (outcome === RESPONDED || (outcome === CONTINUE && !readsIdentity(exchange, later))) return outcome;
    const checks = later.map(({ authorization, preview }) => [authorization, preview(exchange)] as const);
    undo();
    historyOf(exchange).reads = undefined;
    return next.authorization.enforce(exchange, callEarly(exchange, checks));
  };
  const runAgain = (exchange: PipelineExchange): StepOutcome => {
    const call = earlyCalls.get(exchange);
    if (call?.isPending !== true) return CONTINUE;
    call.isPending = false;
    const outcome = second.run(exchange);
    return outcome === SUSPENDED && call.denial ? next.authorization.enforce(exchange, call.denial) : outcome;
  };
  return [{ run: runFirst }, { run: runAgain }];
}

/** Called at the position of ExternalAuth, which must not get its own headers. */
export function withdrawEarlyIdentity(exchange: PipelineExchange): void {
  const call = earlyCalls.get(exchange);
  if (!call) return;
  earlyCalls.delete(exchange);
  exchange.caller = call.formerCaller;
  const { written } = historyOf(exchange);
  if (call.edit) revertHeaders(exchange.request.fields, call.edit, (name) => written.includes(name));
}

/** Records what the step reads. ExternalAuth fails closed if it contradicts that. */
export function watching(step: RequestStep): RequestStep {
  return {
    run: (exchange) => {
      const history = historyOf(exchange);
      history.watcher = history.reads ??= new EarlyReads();
      const outcome = step.run(exchange);
      history.watcher = undefined;
      return outcome;
    },
  };
}

function readsIdentity({ history }: PipelineExchange, later: readonly LaterService[]): boolean {
  const reads = history?.reads;
  if (!reads) return false;
  const services = later.map(({ authorization }) => authorization.filter);
  return (
    reads.missesUser ||
    (reads.hasListed && services.some(({ allowedResponseHeaders }) => allowedResponseHeaders.length > 0)) ||
    [...reads.values.keys()].some((name) => maySetHeader(services, name))
  );
}

/** Never denies: a listed filter may still respond without a login. */
async function callEarly(
  exchange: PipelineExchange,
  checks: readonly (readonly [ExternalAuthorization, PlainRequestHead | undefined])[],
): Promise<Verdict> {
  const call: EarlyCall = { isPending: true, formerCaller: exchange.caller };
  earlyCalls.set(exchange, call);
  const before = snapshotOf(exchange.request);
  const { fields } = exchange.request;
  for (const [authorization, request] of checks) {
    if (!request) break;
    copyHeaders(fields, request.fields, changedHeaders(before.fields, fields));
    const verdict = await authorization.check(exchange, request);
    if (!verdict.allowed) call.denial = verdict;
    if (!verdict.allowed || exchange.closed) break;
    verdict.editRequest?.(fields);
    exchange.caller = joinCallers(exchange.caller, verdict);
    call.edit = { before, after: snapshotOf(exchange.request) };
  }
  return UNCHANGED;
}
