import type { ListenerSet } from '../../apis/gateway/index.js';
import type { ServedIngress } from '../served-ingress.js';

const PREFIX = 'cert-manager.io/';

/**
 * Annotations by which cert-manager renews the certificates of a ListenerSet, as it did those of its Ingresses. Where these
 * differ, the first by name counts.
 */
export function issuersFor(
  { metadata }: ListenerSet,
  ingresses: readonly ServedIngress[],
): { readonly annotations?: Readonly<Record<string, string>> } {
  const given = ingresses
    .filter(
      ({ ingress }) => ingress.metadata.namespace === metadata.namespace && ingress.spec.tls !== undefined,
    )
    .map(({ ingress }) =>
      Object.entries(ingress.metadata.annotations ?? {}).filter(([name]) => name.startsWith(PREFIX)),
    )
    .find((annotations) => annotations.length > 0);
  return given ? { annotations: Object.fromEntries(given) } : {};
}
