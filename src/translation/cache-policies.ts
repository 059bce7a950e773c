import { handlerOf, type CacheSettings } from '../graph/policies/cache-settings.js';
import type { RuleCacheSettings } from '../graph/policies/route-cache-settings.js';
import type { CachePolicy } from '../ir/cache-policy.js';
import type { HttpRule } from '../ir/http.js';
import { compareText } from '../util/collections/collections.js';
import { fingerprint } from '../util/collections/fingerprint.js';

const DEFAULTS = {
  cacheName: 'default',
  keyHeaders: [],
  // RFC 9111 §4.2.2: what most caches do.
  heuristicPercent: 10,
  requestHeaders: [],
  responseHeaders: [],
  collapsedForwarding: 'basic',
  resultHeader: 'expose',
} as const;

/** What merged settings are for the engine. */
export function toCachePolicy(settings: CacheSettings): CachePolicy {
  const content: Omit<CachePolicy, 'key'> = {
    ...DEFAULTS,
    ...(isGuessWanted(settings) ? {} : { heuristicPercent: 0 }),
    handler: handlerOf(settings),
    ...settings,
    ...(settings.corsHeaders && { corsMode: settings.corsMode ?? 'merge' }),
  };
  const text = JSON.stringify(Object.entries(content).sort(([a], [b]) => compareText(a, b)));
  return { key: `${content.handler}-${fingerprint(text)}`, ...content };
}

/** Who names a lifetime for responses without one wants no other, unless they say how to guess it. */
function isGuessWanted({ defaultTtlMs, heuristicMaxMs }: CacheSettings): boolean {
  return defaultTtlMs === undefined || heuristicMaxMs !== undefined;
}

export interface GovernedRules {
  readonly rules: readonly HttpRule[];
  /** Those that the rules name; one may be there several times. */
  readonly policies: readonly CachePolicy[];
}

/** Rules with the keys of the policies that the settings make. */
export function governRules(
  rules: readonly HttpRule[],
  settings: readonly RuleCacheSettings[],
): GovernedRules {
  const policies: CachePolicy[] = [];
  const name = (merged: CacheSettings): string => {
    const policy = toCachePolicy(merged);
    policies.push(policy);
    return policy.key;
  };
  const byIndex = new Map(settings.map((one) => [one.index, one]));
  const governed = rules.map((rule): HttpRule => {
    const own = byIndex.get(rule.index);
    // A refusal is no response of an origin.
    if (!own || rule.refusal) return rule;
    const keys = new Map(own.backends.map((one) => [one.index, name(one.settings)]));
    const backends = rule.backends.map((backend, index) => {
      const policy = keys.get(index);
      return policy === undefined ? backend : { ...backend, policy };
    });
    return { ...rule, backends, ...(own.rule && { policy: name(own.rule) }) };
  });
  return { rules: governed, policies };
}
