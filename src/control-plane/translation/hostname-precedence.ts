import { compareAge } from '../graph/conflicts/precedence.js';
import type { ListenerNode } from '../graph/nodes/listener-node.js';
import type { RouteNode } from '../graph/nodes/route.js';

/**
 * Groups the routes of one hostname by the hostnames that their authors wrote, most specific first: on the listener
 * `a.example.com`, a route for `a.example.com` precedes one for `*.example.com`. Routes without hostnames take the
 * listener's and join the first group. The order within a group stays.
 */
export function byHostnamePrecedence<
  T extends { readonly route: RouteNode; readonly listener: ListenerNode },
>(routes: readonly T[], hostname: string): readonly (readonly T[])[] {
  if (routes.length < 2 || hostname === '') return [routes];
  if (hostname.startsWith('*') && routes.some(({ route }) => route.wildcardKind === 'pattern'))
    return byNamespace(routes);
  const ranks = routes.map(({ route, listener }) => rankOf(route, listener, hostname));
  const levels = [...new Set(ranks.filter((rank) => rank !== undefined))].sort((a, b) => b - a);
  if (levels.length < 2) return [routes];
  return levels.map((level) => routes.filter((_, index) => (ranks[index] ?? levels[0]) === level));
}

function rankOf(
  { parents, hasHostnames }: RouteNode,
  listener: ListenerNode,
  hostname: string,
): number | undefined {
  if (!hasHostnames) return undefined;
  if (hostname !== listener.hostname) return Number.MAX_SAFE_INTEGER;
  const attachment = parents
    .flatMap(({ attached }) => attached)
    .find((one) => one.listener.key === listener.key);
  return attachment?.wildcard?.length ?? Number.MAX_SAFE_INTEGER;
}

/** As in nginx, a wildcard precedes regular expressions, and these are tried in order. The paths of two namespaces do not mix. */
function byNamespace<T extends { readonly route: RouteNode }>(
  routes: readonly T[],
): readonly (readonly T[])[] {
  const rank = ({ route }: T): number => Number(route.wildcardKind === 'pattern');
  const ordered = routes.toSorted((a, b) => rank(a) - rank(b) || compareAge(a.route, b.route));
  return [...Map.groupBy(ordered, ({ route }) => route.namespace).values()];
}
