import { listDifference } from '../../../shared/util/collections/differences.js';
import type { ResolvedRoute } from '../nodes/route.js';
import type { List } from '../../../shared/util/collections/list.js';

/**
 * The number of accepted routes by listener key, updated incrementally. The map keeps its identity while no
 * number changes.
 */
export class AttachedCounts {
  #routes: List<ResolvedRoute> = [];
  #counts: ReadonlyMap<string, number> = new Map();

  of(routes: List<ResolvedRoute>): ReadonlyMap<string, number> {
    const { removed, added } = listDifference(this.#routes, routes);
    const changes = new Map<string, number>();
    const count = (route: ResolvedRoute, amount: number): void => {
      for (const key of listenersOf(route)) changes.set(key, (changes.get(key) ?? 0) + amount);
    };
    for (const route of removed) count(route, -1);
    for (const route of added) count(route, 1);
    this.#routes = routes;
    const changed = [...changes].filter(([, amount]) => amount !== 0);
    if (changed.length === 0) return this.#counts;
    const counts = new Map(this.#counts);
    for (const [key, amount] of changed) {
      const now = (counts.get(key) ?? 0) + amount;
      if (now === 0) counts.delete(key);
      else counts.set(key, now);
    }
    return (this.#counts = counts);
  }
}

/** A route counts once on each listener, however many of its parentRefs lead there. */
function listenersOf({ parents }: ResolvedRoute): ReadonlySet<string> {
  const attached = parents.flatMap((parent) => (parent.accepted ? parent.attached : []));
  return new Set(attached.map(({ listener }) => listener.key));
}
