import { handlerOf, type CacheSettings } from '../graph/policies/cache-settings.js';
import type { RuleCacheSettings } from '../graph/policies/route-cache-settings.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { fingerprint } from '../../shared/util/collections/fingerprint.js';

const DEFAULTS = {
  cacheName: 'default',
  keyHeaders: [],
  requestHeaders: [],
  responseHeaders: [],
  collapsedForwarding: 'basic',
  resultHeader: 'expose',
} as const;

/** Heuristic freshness is opt-in. A policy that sets only `heuristicMax` gets the share that RFC 9111 §4.2.2 suggests. */
const USUAL_HEURISTIC_PERCENT = 10;

/** Converts merged settings to their IR form. */
export function toCachePolicy(settings: CacheSettings): CachePolicy {
  const content: Omit<CachePolicy, 'key'> = {
    ...DEFAULTS,
    heuristicPercent: settings.heuristicMaxMs === undefined ? 0 : USUAL_HEURISTIC_PERCENT,
    handler: handlerOf(settings),
    ...settings,
    ...(settings.corsHeaders && { corsMode: settings.corsMode ?? 'merge' }),
  };
  const text = JSON.stringify(Object.entries(content).sort(([a], [b]) => compareText(a, b)));
  return { key: `${content.handler}-${fingerprint(text)}`, ...content };
}

export interface AffectedRules {
  readonly rules: readonly HttpRule[];
  /** The policies that the rules refer to. One may occur several times. */
  readonly policies: readonly CachePolicy[];
}

/** Rules with the keys of the policies that the settings make. */
export function applyToRules(
  rules: readonly HttpRule[],
  settings: readonly RuleCacheSettings[],
): AffectedRules {
  const policies: CachePolicy[] = [];
  const name = (merged: CacheSettings): string => {
    const policy = toCachePolicy(merged);
    policies.push(policy);
    return policy.key;
  };
  const byIndex = new Map(settings.map((one) => [one.index, one]));
  const affected = rules.map((rule): HttpRule => {
    const own = byIndex.get(rule.index);
    // A refusal does not come from an origin, so it is not cached.
    if (!own || rule.refusal) return rule;
    const keys = new Map(own.backends.map((one) => [one.index, name(one.settings)]));
    const backends = rule.backends.map((backend, index) => {
      const policy = keys.get(index);
      return policy === undefined ? backend : { ...backend, policy };
    });
    return { ...rule, backends, ...(own.rule && { policy: name(own.rule) }) };
  });
  return { rules: affected, policies };
}
