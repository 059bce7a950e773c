import { isDeepStrictEqual } from 'node:util';
import type { HttpRule } from '../../../../shared/ir/http.js';
import { backendNameOf } from '../../../../shared/ir/upstream.js';
import type { UpstreamTarget } from '../contracts/upstream.js';
import type { RuleEntry } from '../exchange.js';
import { PlainRequestHead, type RequestHead } from '../message/heads.js';
import type { ExchangeState } from './exchange-state.js';

/**
 * Collecting a body can take longer than the endpoints of a removed backend stay valid. Such a request goes to the backend
 * that its rule has now, provided that the rule still has the steps that the request has passed. Returns false if the
 * request is left with a removed backend.
 */
export function followBackendEdit(exchange: ExchangeState): boolean {
  const { backend, otherBackend, filterEffects } = exchange;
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
  // A rewrite either follows the choice of the rule, or has led to it.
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

/** What a rule does to a request before a backend gets it. */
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

/** The same backend with other settings, or else the rule's own choice. */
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

/** A control keeps its key when it is edited, so equal steps do not show that the request would still pass. */
function hasEditedControl(
  { accessControls = [] }: HttpRule,
  { services, startedAt }: ExchangeState,
): boolean {
  return accessControls.some((key) => services.controls?.changedSince(key, startedAt) ?? true);
}
