import type { ResolvedRoute } from '../graph/nodes/route.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { Interner } from '../../shared/util/collections/interner.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import type { PlannedEvent } from './events.js';
import { routeEvents } from './plan-events.js';
import type { PlannedStatus } from './status-plan.js';
import type { List } from '../../shared/util/collections/list.js';
import { EventSet } from './event-set.js';

interface PlannedRoutes {
  /** Sorted by kind, namespace and name. */
  readonly statuses: List<PlannedStatus>;
  readonly events: readonly PlannedEvent[];
}

/** Plans the statuses of routes incrementally: only routes that changed are checked. */
export class RoutePlanner {
  readonly #controllerName: string;
  readonly #interner = new Interner();
  /** By key of the route. */
  readonly #statuses = new Map<string, PlannedStatus>();
  readonly #events = new EventSet();
  #routes: List<ResolvedRoute> = [];
  #planned: PlannedRoutes = { statuses: [], events: [] };

  constructor(controllerName: string) {
    this.#controllerName = controllerName;
  }

  /** The routes are sorted by key. What did not change is the same object. */
  plan(routes: List<ResolvedRoute>): PlannedRoutes {
    const { removed, added } = listDifference(this.#routes, routes);
    this.#routes = routes;
    const changes = new Map<string, ResolvedRoute | undefined>();
    for (const { route } of removed) changes.set(route.key, undefined);
    for (const resolved of added) changes.set(resolved.route.key, resolved);
    const statuses = [...changes].map(([key, resolved]) => [key, this.#planStatus(key, resolved)] as const);
    for (const [key, resolved] of changes) this.#events.set(key, resolved && routeEvents(resolved));
    return (this.#planned = {
      statuses: updateSorted(this.#planned.statuses, statuses, keyOf),
      events: this.#events.events,
    });
  }

  #planStatus(key: string, resolved: ResolvedRoute | undefined): PlannedStatus | undefined {
    const status = resolved && shareStructure(this.#statuses.get(key), this.#statusOf(resolved));
    if (status) this.#statuses.set(key, status);
    else this.#statuses.delete(key);
    return status;
  }

  #statusOf({ route, parents }: ResolvedRoute): PlannedStatus {
    return {
      object: route.ref,
      generation: route.generation,
      status: this.#interner.of({
        shape: 'route' as const,
        parents: parents.map(({ ref, conditions }) => ({
          parentRef: ref,
          controllerName: this.#controllerName,
          conditions,
        })),
      }),
    };
  }
}

function keyOf({ object: { kind, namespace, name } }: PlannedStatus): string {
  return `${kind}/${namespace}/${name}`;
}
