/** Records and reverts the edits of steps. All wrapped steps are synchronous. */
import { isVerifiedHeader } from '../../exchange/authentication/caller.js';
import {
  changedHeaders,
  copyHeaders,
  hasSameValues,
  removals,
  restore,
  type Snapshot,
  snapshotOf,
} from '../../exchange/steps/request-edits.js';
import { CONTINUE, RESPONDED } from '../../exchange/steps/step-outcome.js';
import type { PipelineExchange, RequestStep } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { OtherLimits } from '../compiled-control.js';
import type { ControlSlot } from '../control-slot.js';
import { EarlyReads, type Edit, historyOf, STEP_HISTORY } from '../../exchange/steps/step-history.js';

export function alwaysContinue(run: (exchange: PipelineExchange) => void): RequestStep {
  return {
    run: (exchange) => {
      run(exchange);
      return CONTINUE;
    },
  };
}

/** Runs the step, and then calls `finish` with a snapshot of the request before it, unless the step has responded. */
function withSnapshot(
  step: RequestStep,
  finish: (exchange: PipelineExchange, before: Snapshot) => void,
): RequestStep {
  return {
    run: (exchange) => {
      const before = snapshotOf(exchange.request);
      const outcome = step.run(exchange);
      if (outcome !== RESPONDED && !exchange.closed) finish(exchange, before);
      return outcome;
    },
  };
}

/** Records the step's edits in the exchange's history, so that a later rate limit can ignore them. */
export function recordingEdits(step: RequestStep): RequestStep {
  return withSnapshot(step, (exchange, before) => {
    const history = historyOf(exchange);
    history.edits = [{ before, after: snapshotOf(exchange.request) }, ...history.edits];
  });
}

/** Records the headers that the step reads. If a backendRef's ExternalAuth then changes one, the request fails closed. */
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

/**
 * Lets a rewrite change the path and host only on its first run. The rewrite runs again if a snippet reroutes
 * the request to another rule.
 */
export function rewritingUrlOnce(key: string, step: RequestStep): RequestStep {
  return {
    run: (exchange) => {
      if (exchange.isFirstPass(key)) return step.run(exchange);
      const { request } = exchange;
      const path = request.path.slice(0, request.queryStart);
      const authority = request.authority;
      const outcome = step.run(exchange);
      request.path = path + request.path.slice(request.queryStart);
      request.authority = authority;
      return outcome;
    },
  };
}

/**
 * Undoes the step's header edits and removals if a snippet reroutes the request, because the step runs again in the new
 * rule and needs its original input.
 */
export function undoneOnReroute(step: RequestStep): RequestStep {
  return withSnapshot(step, (exchange, before) => {
    const history = historyOf(exchange);
    const after = snapshotOf(exchange.request);
    const undo = (request: Snapshot): void => {
      revertHeaders(request.fields, { before, after }, () => false);
      restore(request, removals(before, after));
    };
    history.earlyUndos = [undo, ...history.earlyUndos];
  });
}

/** Reverts the header changes of an edit, except for headers that another step has changed since. */
function revertHeaders(fields: Fields, { before, after }: Edit, isKept: (name: string) => boolean): void {
  const names = changedHeaders(before.fields, after.fields).filter(
    (name) => hasSameValues(fields, after.fields, name) && !isKept(name),
  );
  copyHeaders(before.fields, fields, names);
}

/** Runs a rate limit on the headers as they were before filters changed them. */
export function withoutFilterEdits(limit: ControlSlot, others: OtherLimits | undefined): RequestStep {
  return {
    run: (exchange) => {
      const { caller, rule } = exchange;
      const history = STEP_HISTORY.get(exchange);
      if (!history || !limit.control?.admitBy) return limit.runLimit(exchange, others);
      const isIdentity = (name: string): boolean =>
        isVerifiedHeader(caller, name) || rule?.guards?.isIdentityHeader(name) === true;
      // Revert the edits on a copy. If the limit denies the request, an error page Service gets that request, and
      // must not see a secret that a filter has removed.
      const request = snapshotOf(exchange.request);
      for (const edit of history.edits) revertHeaders(request.fields, edit, isIdentity);
      return limit.control.admitBy(exchange, request, others);
    },
  };
}
