/** Keeps the edits of a step that runs early from the guards that it has overtaken. */
import type { HttpFilter } from '../../../shared/ir/http-filter.js';
import { isVerifiedHeader } from '../exchange/client/caller.js';
import { Credentials } from '../exchange/client/credentials.js';
import {
  changedHeaders,
  copyHeaders,
  type Edit,
  hasSameValues,
  partsOf,
  removals,
  restore,
  type Snapshot,
  snapshotOf,
  withhold,
} from '../exchange/client/request-edits.js';
import { CONTINUE, RESPONDED } from '../exchange/contracts/step-outcome.js';
import type { PipelineExchange, RequestStep } from '../exchange/exchange.js';
import type { ControlSlot } from './control-slot.js';

const CHANGED_TWICE =
  "a policy's TricksterFilter and another step change the URL before ExternalAuth: list ExternalAuth first";

const credentialsOf = (exchange: PipelineExchange): Credentials =>
  (exchange.credentials ??= new Credentials(exchange));

export function continuing(run: (exchange: PipelineExchange) => void): RequestStep {
  return {
    run: (exchange) => {
      run(exchange);
      return CONTINUE;
    },
  };
}

/** Filters need the key again that their precheck has removed. */
export const SHOW_PRECHECKED = continuing(({ request, credentials }) => {
  if (credentials?.prechecked) restore(request, credentials.prechecked);
});

/** What the guards have not seen must not reach the backend, even if a filter keeps it in its regular step. */
export const HIDE_PRECHECKED = continuing(({ request, credentials }) => {
  if (credentials?.prechecked) withhold(request, credentials.prechecked);
});

/** Runs filters for their verdicts and removals. Each sees the edits of those before it. */
export function prechecking(filters: readonly RequestStep[]): RequestStep {
  return {
    run: (exchange) => {
      const { request, filterEffects, cacheDirectives } = exchange;
      SHOW_PRECHECKED.run(exchange);
      const before = snapshotOf(request);
      exchange.filterEffects = exchange.cacheDirectives = undefined;
      if (!filters.every((step) => step.run(exchange) === CONTINUE)) return RESPONDED;
      exchange.filterEffects = filterEffects;
      exchange.cacheDirectives = cacheDirectives;
      credentialsOf(exchange).prechecked = removals(before, request);
      copyHeaders(before.fields, request.fields, changedHeaders(before.fields, request.fields));
      if (request.path !== before.path) request.path = before.path;
      return HIDE_PRECHECKED.run(exchange);
    },
  };
}

/** Calls `finish` if the step, which must not suspend, lets the request continue. */
function comparing(
  step: RequestStep,
  finish: (exchange: PipelineExchange, before: Snapshot) => void,
): RequestStep {
  return {
    run: (exchange) => {
      const before = snapshotOf(exchange.request);
      const outcome = step.run(exchange);
      if (outcome === CONTINUE && !exchange.closed) finish(exchange, before);
      return outcome;
    },
  };
}

export function recording(step: RequestStep, isOfPolicy = false): RequestStep {
  return comparing(step, (exchange, before) => {
    (credentialsOf(exchange).edits ??= []).unshift({
      before,
      after: snapshotOf(exchange.request),
      isOfPolicy,
    });
  });
}

/** Leaves identity headers, and those that another step has changed since. */
function revertHeaders(
  { request, caller, rule }: PipelineExchange,
  { before, after }: Pick<Edit, 'before' | 'after'>,
  fields = request.fields,
): void {
  const names = changedHeaders(before.fields, after.fields).filter(
    (name) =>
      hasSameValues(fields, after.fields, name) &&
      !isVerifiedHeader(caller, name) &&
      rule?.guards?.isIdentityHeader(name) !== true,
  );
  copyHeaders(before.fields, fields, names);
}

/** Returns false if another step has changed the same part of the URL since. */
function revertUrl({ request }: PipelineExchange, edit: Edit): boolean {
  const [before, after] = [partsOf(edit.before.path), partsOf(edit.after.path)];
  const parts = partsOf(request.path).map((part, index) => {
    if (before[index] === after[index]) return part;
    return part === after[index] ? before[index] : undefined;
  });
  if (parts.includes(undefined)) return false;
  request.path = parts.join('');
  return true;
}

/** ExternalAuth checks the client's token and URL, and not those that a policy's filter has written for the backend. */
export function withoutPolicyEdits(authorization: readonly RequestStep[]): readonly RequestStep[] {
  const reversals = new WeakMap<PipelineExchange, Pick<Edit, 'before' | 'after'>>();
  const revert: RequestStep['run'] = (exchange) => {
    const { request, credentials } = exchange;
    const before = snapshotOf(request);
    const edits = credentials?.edits?.filter(({ isOfPolicy }) => isOfPolicy) ?? [];
    if (!edits.every((edit) => revertUrl(exchange, edit))) {
      exchange.refuse(500, CHANGED_TWICE);
      return RESPONDED;
    }
    for (const edit of edits) revertHeaders(exchange, edit);
    withhold(request, removals(request, before));
    reversals.set(exchange, { before, after: snapshotOf(request) });
    return CONTINUE;
  };
  const reapply = continuing((exchange) => {
    const reversal = reversals.get(exchange);
    if (!reversal) return;
    revertHeaders(exchange, reversal);
    if (exchange.request.path === reversal.after.path) exchange.request.path = reversal.before.path;
  });
  return [{ run: revert }, ...authorization, reapply];
}

/** A limit that has waited for an identity counts by the other headers as they were before filters changed them. */
export function withoutHeaderEdits(limit: ControlSlot): RequestStep {
  return {
    run: (exchange) => {
      const edits = exchange.credentials?.edits;
      if (!edits || !limit.control?.admitBy) return limit.run(exchange);
      // A copy, because the error page of a refusal must not get a removed key.
      const fields = exchange.request.fields.toList();
      for (const edit of edits) revertHeaders(exchange, edit, fields);
      return limit.control.admitBy(exchange, fields);
    },
  };
}

/** A rule's modifier overrides the rewrite of a policy, also if that rewrite has waited for a TricksterFilter. */
export function keepingEditsOf(modifier: HttpFilter, step: RequestStep): RequestStep {
  if (modifier.type === 'rewrite')
    return comparing(step, ({ request }) => {
      request.authority = modifier.hostname ?? request.authority;
    });
  if (modifier.type !== 'request-headers') return step;
  const names = [...modifier.set.map(({ name }) => name), ...modifier.remove].map((name) =>
    name.toLowerCase(),
  );
  const added = modifier.add.map(({ name, value }) => [name.toLowerCase(), value] as const);
  return comparing(step, ({ request: { fields } }, before) => {
    copyHeaders(before.fields, fields, names);
    for (const [name, value] of added)
      if (before.fields.getAll(name).join().includes(value) && !fields.getAll(name).join().includes(value))
        fields.add(name, value);
  });
}
