import type { ListDifference } from '../../../shared/util/collections/differences.js';
import { reuseMap } from '../memory/reuse-map.js';
import type { HostRefusal, ListenerHost, RouteNode } from '../nodes/route.js';
import { HostOwnership, type SharedListeners } from './host-ownership.js';
import type { ServedUses } from './host-ranks.js';
import type { HostRecord } from './host-record.js';
import type { List } from '../../../shared/util/collections/list.js';

const NONE: ReadonlyMap<string, string> = new Map();

/**
 * Determines the owners of the hosts on the shared address. A listener that loses its hostname is removed,
 * and no longer shadows the Gateway's broader listeners. Their routes then make claims too, so another round
 * runs without it.
 */
export class OwnershipRounds {
  #rounds: readonly HostOwnership[] = [];
  #lost: ReadonlyMap<string, string> = NONE;

  /**
   * Why each listener lost its hostname, by listener key. The map keeps its identity while it is unchanged.
   */
  get lostListeners(): ReadonlyMap<string, string> {
    return this.#lost;
  }

  get served(): ServedUses {
    return this.#rounds.at(-1)?.served ?? new Map();
  }

  /** Applies the changes, and returns the keys of the routes whose result changed. */
  follow(
    listeners: SharedListeners,
    routes: List<RouteNode>,
    difference: ListDifference<RouteNode>,
    record: HostRecord,
  ): Iterable<string> {
    const rounds: HostOwnership[] = [];
    const lost = new Map<string, string>();
    const last = this.#rounds.at(-1);
    for (let left = listeners; ; left = new Map([...listeners].filter(([key]) => !lost.has(key)))) {
      const known = this.#rounds[rounds.length];
      const round = known ?? new HostOwnership();
      const changed = round.follow(left, known ? difference : { removed: [], added: [...routes] }, record);
      rounds.push(round);
      for (const [key, problem] of round.lostListeners) lost.set(key, problem);
      if (round.lostListeners.size > 0) continue;
      this.#rounds = rounds;
      if (round === last && reuseMap(this.#lost, lost) === this.#lost) return changed;
      this.#lost = lost;
      return routes.map(({ key }) => key);
    }
  }

  hiddenOf(route: RouteNode): readonly ListenerHost[] {
    return this.#rounds.at(-1)?.hiddenOf(route) ?? [];
  }

  /** The hostnames that a route does not get. They include all of its hostnames on a listener that has lost its own. */
  refusalsOf({ key, parents }: RouteNode): readonly HostRefusal[] {
    const refusals = this.#rounds.at(-1)?.refusalsOf(key) ?? [];
    if (this.#lost.size === 0) return refusals;
    const attached = parents.flatMap((parent) => parent.attached);
    const withListeners = attached.flatMap(({ listener, hostnames }): readonly HostRefusal[] => {
      const problem = this.#lost.get(listener.key);
      if (problem === undefined) return [];
      const message = `is unavailable on listener ${listener.name}: ${problem}`;
      const reason = 'HostnameConflict';
      return hostnames.map((hostname) => ({ listener: listener.key, hostname, reason, message }));
    });
    return [...refusals, ...withListeners];
  }
}
