import { hidesParentSegment } from '../../../shared/formats/http/path-readings.js';
import type { HttpRule } from '../../../shared/ir/http.js';
import type { RequestStep, RouteEntry, RuleEntry, StepExchange } from '../exchange/exchange.js';
import { CONTINUE, RESPONDED, type StepOutcome } from '../exchange/steps/step-outcome.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { type Candidate, mayGuard } from './candidate.js';
import type { VirtualHosts } from './virtual-hosts.js';

/** Returns the entry of `found` with the access controls of `others` added to its own, or undefined if they cannot apply. */
export type GuardMerger = (
  found: Candidate<RuleEntry>,
  others: readonly Candidate<RuleEntry>[],
) => RuleEntry | undefined;

/**
 * A request goes to the rule that its path matches as sent, and is forwarded as sent. A backend may take it for a path of
 * another rule, so it must pass the guards of that rule too.
 *
 * @param readings the matches of the paths that a backend may take it for.
 */
export function guardReadings(
  found: Candidate<RuleEntry>,
  readings: readonly Candidate<RuleEntry>[],
  { head, mergeGuards }: { readonly head: RequestHead; readonly mergeGuards: GuardMerger },
): RouteEntry {
  const guarded = guardedReadings(found, readings);
  if (!guarded) return found;
  const { others, closed } = guarded;
  if (closed) return closed;
  const merged = mergeGuards(found, others);
  if (!merged) return { ...found, rule: { ...found.rule, requestSteps: [REJECT_AMBIGUOUS] } };
  const rule = hidesParentSegment(head.path) ? withoutRewrites(merged, found.source.rule) : merged;
  return rule === found.rule ? found : { ...found, rule };
}

interface GuardedReadings<R> {
  /** The matches whose guards the request must pass too. */
  readonly others: readonly Candidate<R>[];
  /** The one among them that takes the request, because it forwards nothing. */
  readonly closed: Candidate<R> | undefined;
}

/** Undefined if the readings do not matter, because `found` forwards nothing. */
function guardedReadings<R>(
  found: Candidate<R>,
  readings: readonly Candidate<R>[],
): GuardedReadings<R> | undefined {
  if (neverForwards(found.source.rule)) return undefined;
  const others = readings.filter(({ rule, source }) => rule !== found.rule && mayGuard(source.rule));
  return { others, closed: others.find(({ source }) => neverForwards(source.rule)) };
}

/** The match of a request with its guarded readings, for tools that describe what the router does. */
export function matchWithReadings<R>(
  hosts: VirtualHosts<R>,
  head: RequestHead,
): ({ readonly found: Candidate<R> } & GuardedReadings<R>) | undefined {
  const row = hosts.rowOf(head);
  const found = hosts.match(head, row);
  if (row === undefined || !found) return undefined;
  const guarded = guardedReadings(found, hosts.matchReadings(head, row, found) ?? []);
  return { found, others: [], closed: undefined, ...guarded };
}

/**
 * Such a rule blocks its paths, or sends them to https, where their authentication applies. A redirect to another path only
 * moves content, and could not be built from an escaped prefix.
 */
export function neverForwards({ refusal, backends, filters }: HttpRule): boolean {
  if (refusal) return true;
  return backends.length === 0 && !filters.some((filter) => filter.type === 'redirect' && filter.path);
}

/** After a rewrite, `..%2F` leads to a path that was not checked. Filters of the rule or of a backend may rewrite it. */
function withoutRewrites(rule: RuleEntry, { backends }: HttpRule): RuleEntry {
  const isRewritten = backends.some(({ filters }) =>
    filters.some((one) => one.type === 'rewrite' && one.path),
  );
  if (isRewritten) return { ...rule, requestSteps: [{ run: reject }] };
  return { ...rule, requestSteps: [...rule.requestSteps, REJECT_REWRITTEN] };
}

function reject(exchange: StepExchange): StepOutcome {
  exchange.refuse('ambiguous-path', 'a path with an escaped dot segment cannot be rewritten');
  return RESPONDED;
}

const REJECT_AMBIGUOUS: RequestStep = {
  run: (exchange) => {
    exchange.refuse(
      'ambiguous-path',
      'a backend may take the path for that of a rule that changes requests before it authorizes them',
    );
    return RESPONDED;
  },
};

const REJECT_REWRITTEN: RequestStep = {
  run: (exchange) => {
    const { request, originalPath } = exchange;
    const isUnchanged = request.path.slice(0, request.queryStart) === originalPath.split('?', 1)[0];
    return isUnchanged ? CONTINUE : reject(exchange);
  },
};
