import { type EndpointSlice, serviceKeysOfSlice } from '../apis/core/endpoint-slice.js';
import { ObjectIndex } from '../graph/memory/object-index.js';
import type { ServedIngress } from './served-ingress.js';

/** Finds the Services of canary Ingresses that have no ready endpoint. ingress-nginx sends their share to the main Service. */
export class IdleCanaries {
  readonly #slices = new ObjectIndex(serviceKeysOfSlice);
  #members: readonly ServedIngress[] = [];
  #services: readonly string[] = [];

  /** Returns the `namespace/name` of each such Service. */
  of(members: readonly ServedIngress[], slices: ReadonlyMap<string, EndpointSlice>): readonly string[] {
    if (members !== this.#members)
      this.#services = members.filter(({ features }) => features.canary).flatMap(canaryServicesOf);
    this.#members = members;
    if (this.#services.length === 0) return [];
    const byService = this.#slices.of(slices);
    return this.#services.filter(
      (key) =>
        !byService
          .get(key)
          ?.some(({ endpoints }) => endpoints.some(({ conditions }) => conditions?.ready !== false)),
    );
  }
}

function canaryServicesOf({ ingress, hosts }: ServedIngress): readonly string[] {
  const paths = hosts.flatMap((host) => host.paths);
  return paths.flatMap(({ backend: { service } }) =>
    service ? [`${ingress.metadata.namespace}/${service.name}`] : [],
  );
}
