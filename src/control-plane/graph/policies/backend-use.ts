import { listDifference } from '../../../shared/util/collections/differences.js';
import { targetsOfRoute } from './backend-targets.js';
import { gatewaysOf } from './affected-routes.js';
import type { ResolvedRoute } from '../nodes/route.js';
import type { List } from '../../../shared/util/collections/list.js';
import { addCount } from '../../../shared/util/collections/collections.js';

/** Which Gateways send to a Service, through routes that they serve. */
export interface BackendUse {
  /** `namespace/name` of each Gateway; without a port name those that use any port. */
  gatewaysOf(service: string, portName?: string): ReadonlySet<string>;
}

/** Incrementally finds the backends of routes. Only routes that changed are checked. */
export class BackendUseFinder {
  /** By Service, and by Service and name of the port. */
  readonly #gateways = new Map<string, Map<string, number>>();
  #routes: List<ResolvedRoute> = [];

  find(routes: List<ResolvedRoute>): BackendUse {
    const { removed, added } = listDifference(this.#routes, routes);
    this.#routes = routes;
    for (const route of added) this.#count(route, 1);
    for (const route of removed) this.#count(route, -1);
    return {
      gatewaysOf: (service, portName) =>
        new Set(this.#gateways.get(portName === undefined ? service : `${service}/${portName}`)?.keys()),
    };
  }

  #count(resolved: ResolvedRoute, amount: number): void {
    const gateways = gatewaysOf(resolved);
    const keys = new Set(
      targetsOfRoute(resolved.route).flatMap(({ namespace, service, portName }) => {
        const id = `${namespace}/${service}`;
        return portName === '' ? [id] : [id, `${id}/${portName}`];
      }),
    );
    for (const key of keys) {
      const counted = this.#gateways.get(key) ?? new Map<string, number>();
      for (const gateway of gateways) addCount(counted, gateway, amount);
      if (counted.size > 0) this.#gateways.set(key, counted);
      else this.#gateways.delete(key);
    }
  }
}
