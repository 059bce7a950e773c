import { routeId } from '../diagnostics/object-ids.js';
import { labelOf } from '../management/api/format.js';
import type { HttpRoute, HttpRule } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';

type Served = Pick<ProxyConfiguration, 'routes' | 'virtualHosts' | 'policies'>;

/** One line per rule: where it is served, its route, and whether its responses are cached. */
export function servedRules({ routes, virtualHosts, policies }: Served): readonly string[] {
  const hosts = new Map<string, Set<string>>();
  for (const { hostname, routes: keys } of virtualHosts)
    for (const key of keys) hosts.set(key, (hosts.get(key) ?? new Set()).add(hostname));
  const caching = new Set(policies.filter(({ handler }) => handler === 'proxycache').map(({ key }) => key));
  return routes.flatMap((route) =>
    route.rules.map((rule) => {
      const where = `${hostText([...(hosts.get(route.key) ?? [])])}${pathsOf(rule)}`;
      const isCached = [rule, ...rule.backends].some(({ policy = '' }) => caching.has(policy));
      return `${where.padEnd(16)} ${ruleText(route, rule)}${isCached ? ', cached' : ''}`;
    }),
  );
}

/** Nothing when any host is served. */
function hostText([first = '', ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} and ${String(others.length)} more `;
}

function pathsOf({ matches }: HttpRule): string {
  return matches.map(({ path }) => (path.type === 'prefix' ? `${path.value}/*` : path.value)).join(' ');
}

function ruleText({ key }: HttpRoute, { refusal, name: ruleName }: HttpRule): string {
  const what = refusal ? `${String(refusal.status)} ${refusal.reason}` : labelOf(routeId(key));
  return ruleName === undefined ? what : `${what} (${ruleName})`;
}
