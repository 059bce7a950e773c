/**
 * A TricksterFilter that precedes ExternalAuth may read the identity that the service returns. The filter's run is then
 * discarded, the service is called early, and the filter runs again with the identity. At its own position,
 * ExternalAuth reuses the verdict.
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

/** An ExternalAuth filter that runs after a TricksterFilter. */
export interface LaterService {
  readonly authorization: ExternalAuthorization;
  /**
   * Predicts the request that the service will get, by applying the edits of the steps before it. Returns undefined
   * if one of them is a TricksterFilter of an owner above the route, and would respond or fail. The service is then
   * not called early.
   */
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

/**
 * Returns the steps for the first run of a TricksterFilter and for its repetition with the identity.
 *
 * @param wrap is applied to both runs.
 */
export function withIdentity(
  { owner, isListed }: RuleControl,
  slot: ControlSlot,
  later: readonly LaterService[],
  wrap: (step: RequestStep) => RequestStep,
): readonly RequestStep[] {
  const attempt = (isFinal: (exchange: PipelineExchange) => boolean): RequestStep =>
    wrap(
      recordingReads({
        run: (exchange) => slot.control?.attempt?.(exchange, () => isFinal(exchange)) ?? slot.run(exchange),
      }),
    );
  const [next] = later;
  if (!next) return [attempt(() => true)];
  // A filter in a route's policy may respond only after ExternalAuth has allowed the request. A filter in the
  // rule's `filters`, or of a more trusted owner, may respond without a login.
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

/**
 * Removes the identity of an early call when the request reaches ExternalAuth's own position, so that the
 * service does not receive the headers that it has returned.
 */
export function withdrawEarlyIdentity(exchange: PipelineExchange): void {
  const call = earlyCalls.get(exchange);
  if (!call) return;
  earlyCalls.delete(exchange);
  exchange.caller = call.formerCaller;
  const { written } = historyOf(exchange);
  if (call.edit) revertHeaders(exchange.request.fields, call.edit, (name) => written.includes(name));
}

/**
 * Records the headers that the step reads. If ExternalAuth later returns other values for them, the request fails
 * closed.
 */
export function recordingReads(step: RequestStep): RequestStep {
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

/**
 * Calls the services early. A denial is recorded but not sent yet, because a TricksterFilter in the rule's
 * `filters` may still respond without a login.
 */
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
