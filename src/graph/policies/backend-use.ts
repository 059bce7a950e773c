import { listDifference } from '../../util/differences.js';
import { CountedKeys } from './counted-keys.js';
import { gatewaysOf } from './governed-routes.js';
import type { BackendTarget, ResolvedBackend } from '../references/backend-ref.js';
import type { BackendNode, FilterNode } from '../nodes/http-rule.js';
import type { RouteNode, ResolvedRoute } from '../nodes/route.js';
import type { List } from '../../util/list.js';

/** Which Gateways send to a Service, through routes that they serve. */
export interface BackendUse {
  /** `namespace/name` of each Gateway; without a port name those that use any port. */
  gatewaysOf(service: string, portName?: string): ReadonlySet<string>;
}

/** Finds out what routes send to, one version of their list after the other: those that changed are looked at. */
export class BackendUseFinder {
  /** By Service, and by Service and name of the port. */
  readonly #gateways = new Map<string, CountedKeys>();
  #routes: List<ResolvedRoute> = [];

  find(routes: List<ResolvedRoute>): BackendUse {
    const { removed, added } = listDifference(this.#routes, routes);
    this.#routes = routes;
    for (const route of added) this.#exchange(route, [], gatewaysOf(route));
    for (const route of removed) this.#exchange(route, gatewaysOf(route), []);
    return {
      gatewaysOf: (service, portName) =>
        this.#gateways.get(portName === undefined ? service : `${service}/${portName}`)?.keys ?? NONE,
    };
  }

  #exchange({ route }: ResolvedRoute, before: Iterable<string>, after: Iterable<string>): void {
    const [gone, present] = [[...before], [...after]];
    const keys = new Set(
      targetsOfRoute(route).flatMap(({ namespace, service, portName }) => {
        const id = `${namespace}/${service}`;
        return portName === '' ? [id] : [id, `${id}/${portName}`];
      }),
    );
    for (const key of keys) {
      const counted = this.#gateways.get(key) ?? new CountedKeys();
      counted.exchange(gone, present);
      if (counted.size > 0) this.#gateways.set(key, counted);
      else this.#gateways.delete(key);
    }
  }
}

const NONE: ReadonlySet<string> = new Set();

function targetsOfRoute({ rules }: RouteNode): readonly BackendTarget[] {
  return 'backends' in rules
    ? targetsOf(rules.backends, [])
    : rules.rules.flatMap(({ backends, filters }) => targetsOf(backends, filters));
}

/** Mirrors and external authorisation included; a port may be there several times. */
function targetsOf(
  backends: readonly BackendNode[],
  filters: readonly FilterNode[],
): readonly BackendTarget[] {
  const resolved: ResolvedBackend[] = [
    ...backends.flatMap((one) => [one.backend, ...one.filters.flatMap(({ backend }) => backend ?? [])]),
    ...filters.flatMap(({ backend }) => backend ?? []),
  ];
  return resolved.flatMap((one) => ('target' in one ? [one.target] : []));
}
