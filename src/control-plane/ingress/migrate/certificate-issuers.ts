import type { ListenerSet } from '../../apis/gateway/index.js';
import type { ServedIngress } from '../served-ingress.js';

const PREFIX = 'cert-manager.io/';

/**
 * The cert-manager annotations of the Ingresses, so that it renews the certificates of the ListenerSet. If they
 * differ, the first Ingress by name wins.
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
