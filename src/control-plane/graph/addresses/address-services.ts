/** Recognizes the Services that provide the addresses of Gateways. All releases have named and marked them this way. */

import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import { shareStructure } from '../../../shared/util/collections/share-structure.js';
import { unobserved } from '../../../shared/util/collections/versioned-map.js';
import type { Service } from '../../apis/core/index.js';
import { fingerprint } from '../../../shared/util/collections/fingerprint.js';
import { trimEnd } from '../../../shared/util/text/cut-text.js';
import { ObjectIndex } from '../memory/object-index.js';

const PREFIX = 'gateway-address-';

/** Names the Gateway as `namespace/name`. */
export const GATEWAY_ANNOTATION = 'trickstercache.org/address-of';

/** Unique for each Gateway in the cluster, because all these Services share one namespace. */
export function serviceNameOf(gateway: string): string {
  const { name } = parseNamespacedName(gateway);
  const readable = name.replaceAll(/[^a-z0-9-]/g, '-').slice(0, 30);
  return `${PREFIX}${trimEnd(readable, '-')}-${fingerprint(gateway).slice(0, 10)}`;
}

/**
 * The Gateway for which this installation created a Service. A copy of such a Service has another name, and the Service
 * of another installation selects other pods.
 */
export function gatewayOfService({ metadata, spec }: Service, published: Service): string | undefined {
  const gateway = metadata.annotations?.[GATEWAY_ANNOTATION];
  const isOwn =
    gateway !== undefined &&
    metadata.name === serviceNameOf(gateway) &&
    metadata.namespace === published.metadata.namespace &&
    spec.selector !== undefined &&
    shareStructure(published.spec.selector, spec.selector) === published.spec.selector;
  return isOwn ? gateway : undefined;
}

/** Whether a Service looks like that of a Gateway, whoever created it. */
export function resemblesAddressService({ metadata }: Service): boolean {
  return metadata.name.startsWith(PREFIX) || metadata.annotations?.[GATEWAY_ANNOTATION] !== undefined;
}

const NONE: readonly Service[] = [];

/** An index of the Services that may belong to Gateways, so that a pass does not scan all Services. */
export class AddressServiceIndex {
  readonly #byNamespace = new ObjectIndex<Service>((service) =>
    resemblesAddressService(service) ? [service.metadata.namespace] : [],
  );

  /** Returns those in the namespace of the published Service, sorted. The array is the same object while none changes. */
  inNamespaceOf(published: Service | undefined, services: ReadonlyMap<string, Service>): readonly Service[] {
    return (
      (published && this.#byNamespace.of(unobserved(services)).get(published.metadata.namespace)) ?? NONE
    );
  }
}
