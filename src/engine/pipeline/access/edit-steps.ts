/** Keeps the edits of a step that runs early from the guards that it has overtaken. */
import type { HttpFilter } from '../../../shared/ir/http-filter.js';
import { isVerifiedHeader } from '../exchange/client/caller.js';
import { Credentials } from '../exchange/client/credentials.js';
import {
  changedHeaders,
  containsAny,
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
const NOT_AUTHORIZED =
  "and ExternalAuth does not see the new value: set it only in the rule's filters, before or after ExternalAuth";
const KEPT_UNCHECKED =
  'a TricksterFilter keeps a value that its precheck has hidden from other guards: attach them at the same level';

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
  if (!credentials?.prechecked) return;
  restore(request, credentials.prechecked);
  credentials.unchecked = credentials.prechecked;
});

/** A client's value that the guards have not seen must not reach the backend. Dropping it would change the filter's result. */
export const REFUSE_UNCHECKED: RequestStep = {
  run: (exchange) => {
    const { request, credentials } = exchange;
    if (!credentials?.unchecked || !containsAny(request, credentials.unchecked)) return CONTINUE;
    // The Service of an error page gets this request.
    withhold(request, credentials.unchecked);
    exchange.refuse(500, KEPT_UNCHECKED);
    return RESPONDED;
  },
};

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
      const removed = removals(before, request);
      credentialsOf(exchange).prechecked = removed;
      copyHeaders(before.fields, request.fields, changedHeaders(before.fields, request.fields));
      if (request.path !== before.path) request.path = before.path;
      withhold(request, removed);
      return CONTINUE;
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
    if (isOfPolicy) credentialsOf(exchange).overwritten = new Set();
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
  kept: readonly string[] = [],
): void {
  const names = changedHeaders(before.fields, after.fields).filter(
    (name) =>
      !kept.includes(name) &&
      hasSameValues(fields, after.fields, name) &&
      !isVerifiedHeader(caller, name) &&
      rule?.guards?.isIdentityHeader(name) !== true,
  );
  copyHeaders(before.fields, fields, names);
}

/** Returns false if another step has changed the same part of the URL since. Removals need no reversal. */
function revertUrl({ request }: PipelineExchange, edit: Edit): boolean {
  const [before, after] = [partsOf(edit.before.path), partsOf(edit.after.path)];
  const reduced = { fields: edit.before.fields.toList(), path: edit.before.path };
  withhold(reduced, removals(edit.before, edit.after));
  const parts = partsOf(request.path).map((part, index) => {
    if (before[index] === after[index]) return part;
    if (part === after[index]) return before[index];
    return partsOf(reduced.path)[index] === after[index] ? part : undefined;
  });
  if (parts.includes(undefined)) return false;
  request.path = parts.join('');
  return true;
}

/** ExternalAuth checks the client's token and URL, and not those that a policy's filter has written for the backend. */
export function withoutPolicyEdits(
  authorization: readonly RequestStep[],
  earlier: readonly HttpFilter[],
): readonly RequestStep[] {
  const modified = earlier.flatMap(replacedHeaders);
  const reversals = new WeakMap<PipelineExchange, Pick<Edit, 'before' | 'after'>>();
  const revert: RequestStep['run'] = (exchange) => {
    const { request, credentials } = exchange;
    const before = snapshotOf(request);
    const edits = credentials?.edits?.filter(({ isOfPolicy }) => isOfPolicy) ?? [];
    if (!edits.every((edit) => revertUrl(exchange, edit))) {
      exchange.refuse(500, CHANGED_TWICE);
      return RESPONDED;
    }
    const kept = [...modified, ...(credentials?.overwritten ?? [])];
    for (const edit of edits) revertHeaders(exchange, edit, request.fields, kept);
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

/** Refuses the request if the step, which must not suspend, gives one of these headers another value. It may remove them. */
export function refusingChangesOf(names: readonly string[], step: RequestStep): RequestStep {
  return {
    run: (exchange) => {
      const before = snapshotOf(exchange.request).fields;
      const outcome = step.run(exchange);
      if (outcome !== CONTINUE || exchange.closed) return outcome;
      const { fields } = exchange.request;
      const name = names.find((one) => fields.getAll(one).length > 0 && !hasSameValues(before, fields, one));
      if (name === undefined) return CONTINUE;
      exchange.refuse(500, `a policy changes ${name}, ${NOT_AUTHORIZED}`);
      return RESPONDED;
    },
  };
}

/** A limit counts by the headers as they were before filters changed them, and by what prechecks have hidden. */
export function withoutFilterEdits(limit: ControlSlot): RequestStep {
  return {
    run: (exchange) => {
      const edits = exchange.credentials?.edits;
      const prechecked = exchange.credentials?.prechecked;
      if ((!edits && !prechecked) || !limit.control?.admitBy) return limit.run(exchange);
      // A copy, because the error page of a refusal must not get a removed key.
      const request = snapshotOf(exchange.request);
      for (const edit of edits ?? []) revertHeaders(exchange, edit, request.fields);
      if (prechecked) restore(request, prechecked);
      return limit.control.admitBy(exchange, request);
    },
  };
}

function replacedHeaders(filter: HttpFilter): readonly string[] {
  if (filter.type !== 'request-headers') return [];
  return [...filter.set.map(({ name }) => name), ...filter.remove].map((name) => name.toLowerCase());
}

/** A rule's modifier overrides the rewrite of a policy, also if that rewrite has waited for a TricksterFilter. */
export function keepingEditsOf(modifier: HttpFilter, step: RequestStep): RequestStep {
  if (modifier.type === 'rewrite')
    return comparing(step, ({ request }) => {
      request.authority = modifier.hostname ?? request.authority;
    });
  if (modifier.type !== 'request-headers') return step;
  const names = replacedHeaders(modifier);
  const added = modifier.add.map(({ name, value }) => [name.toLowerCase(), value] as const);
  return comparing(step, ({ request: { fields } }, before) => {
    copyHeaders(before.fields, fields, names);
    for (const [name, value] of added)
      if (before.fields.getAll(name).join().includes(value) && !fields.getAll(name).join().includes(value))
        fields.add(name, value);
  });
}
