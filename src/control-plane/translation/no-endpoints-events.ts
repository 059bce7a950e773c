import { warning, type PlannedEvent } from '../planning/events.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import type { WrittenRoute } from './routes.js';
import type { List } from '../../shared/util/collections/list.js';
import { EventSet } from '../planning/event-set.js';

/** The users of each upstream, by upstream key. */
interface Users {
  usersOf(upstream: string): readonly WrittenRoute[];
  takeChangedUsage(): Iterable<string>;
}

/** Incrementally finds the upstreams without endpoints. */
export class NoEndpointsEvents {
  #upstreams: List<Upstream> = [];
  readonly #empty = new Set<string>();
  readonly #events = new EventSet();

  /** A Warning on each route that sends to one of them. */
  of(upstreams: List<Upstream>, users: Users): readonly PlannedEvent[] {
    const { removed, added } = listDifference(this.#upstreams, upstreams);
    for (const { key } of removed) if (this.#empty.delete(key)) this.#events.set(key);
    for (const { key, endpoints, refusal } of added)
      if (endpoints.length === 0 && !refusal) this.#empty.add(key);
    this.#upstreams = upstreams;
    for (const key of new Set([...added.map((upstream) => upstream.key), ...users.takeChangedUsage()])) {
      if (!this.#empty.has(key)) continue;
      const events = users.usersOf(key).flatMap((user) => eventsOf(user, key));
      this.#events.set(key, events);
    }
    return this.#events.events;
  }
}

function eventsOf({ ref, route, requests }: WrittenRoute, upstream: string): readonly PlannedEvent[] {
  const uses = route.rules.flatMap(({ backends }) =>
    backends.filter((backend) => backend.upstream === upstream),
  );
  // With weight 0 it has no share of the requests.
  if (uses.length > 0 && uses.every(({ weight }) => weight === 0)) return [];
  return requests.flatMap(({ key, target: { namespace, service, port, backend } }): PlannedEvent[] => {
    if (key !== upstream) return [];
    const message = `${backend ? 'XBackend' : 'Service'} ${namespace}/${backend?.name ?? service} has no ready endpoint for port ${port}; its share of requests gets 503`;
    return [warning(ref, 'NoEndpoints', message)];
  });
}
