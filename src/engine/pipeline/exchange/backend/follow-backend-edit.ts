import { isDeepStrictEqual } from 'node:util';
import type { HttpRule } from '../../../../shared/ir/http.js';
import { backendNameOf } from '../../../../shared/ir/upstream.js';
import type { UpstreamTarget } from './upstream.js';
import type { RuleEntry } from '../exchange.js';
import { PlainRequestHead, type RequestHead } from '../message/heads.js';
import type { ExchangeState } from '../exchange-state.js';
import { FILTER_EFFECTS, OTHER_BACKEND } from '../steps/step-slots.js';

/**
 * Moves a request to its rule's current backend if a configuration change removed the original one while the
 * body was being buffered. The removed backend's endpoints may be gone by then. The request moves only if the
 * rule still has the same steps, so that it skips no check. Returns false if it could not move.
 */
export function followBackendEdit(exchange: ExchangeState): boolean {
  const { backend } = exchange;
  const otherBackend = OTHER_BACKEND.get(exchange);
  const filterEffects = FILTER_EFFECTS.get(exchange);
  if (backend?.upstream?.isRemoved !== true) return true;
  const rule = (otherBackend ?? filterEffects?.backend) ? undefined : currentRule(exchange);
  const upstream = rule && replacementOf(backend.upstream, rule, exchange);
  if (!upstream || upstream.endpointCount === 0) return false;
  exchange.backend = { ...backend, upstream };
  return true;
}

function currentRule(exchange: ExchangeState): RuleEntry | undefined {
  const original = PlainRequestHead.of(exchange.request);
  original.authority = exchange.originalAuthority;
  original.path = exchange.originalPath;
  // Try both URLs: a rewrite may have run after the rule was matched, or may have caused the match.
  return equivalentRule(exchange, original) ?? equivalentRule(exchange, exchange.request);
}

function equivalentRule(
  { services, context, rule: former }: ExchangeState,
  head: RequestHead,
): RuleEntry | undefined {
  const found = services.router.route(context, head);
  const route = typeof found === 'number' ? found : (found.next?.(head) ?? found);
  if (typeof route === 'number' || !former?.source) return undefined;
  const { rule } = route;
  if (rule.route !== former.route || rule.refusal || !rule.source) return undefined;
  return isDeepStrictEqual(treatmentOf(rule.source), treatmentOf(former.source)) ? rule : undefined;
}

/** The parts of a rule that process a request before it is forwarded, in a form that can be compared. */
function treatmentOf(rule: HttpRule): unknown {
  const { steps, filters, trustLevels, policy, backends } = rule;
  const ofBackends = hasUniformBackends(rule)
    ? [backends[0]?.filters, backends[0]?.policy]
    : backends.map((one) => [backendNameOf(one.upstream ?? ''), one.filters, one.policy]);
  return [steps, filters, trustLevels, policy, ofBackends];
}

function hasUniformBackends({ backends: [first, ...others] }: HttpRule): boolean {
  return others.every(
    ({ filters, policy }) => policy === first?.policy && isDeepStrictEqual(filters, first?.filters),
  );
}

/**
 * Returns the same backend with its new settings if the rule still has it. Otherwise the rule selects
 * another.
 */
function replacementOf(
  { key }: UpstreamTarget,
  { backends, source }: RuleEntry,
  exchange: ExchangeState,
): UpstreamTarget | undefined {
  const same = backends.entries.find(
    ({ upstream }) => backendNameOf(upstream?.key ?? '') === backendNameOf(key),
  );
  if (same) return same.upstream;
  if (!source || !hasUniformBackends(source) || hasEditedControl(source, exchange)) return undefined;
  return backends.next(exchange)?.upstream;
}

/**
 * Whether an access control changed after the request began. An edited control keeps its key, so comparing
 * the rules' steps would miss the change.
 */
function hasEditedControl(
  { accessControls = [] }: HttpRule,
  { services, startedAt }: ExchangeState,
): boolean {
  return accessControls.some((key) => services.controls?.changedSince(key, startedAt) ?? true);
}
