import type { ListenerSet, TlsRoute } from '../apis/gateway/index.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { routeNameOf } from '../apis/ingress/implied-names.js';
import { toBackendRef } from './backend-reference.js';
import { gatewayRefOf } from './implied-listeners.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';

/**
 * Passes the TLS connections of each host through to the backend of `/`, or else of the first path.
 *
 * @example
 * // in:  Ingress web with ssl-passthrough, and a.test/ to db:443
 * // out: ListenerSet ingress:web:tls with a Passthrough listener for a.test, and a TLSRoute of that name to db:443
 */
export function impliedPassthrough(
  { ingress, className, hosts, features }: ServedIngress,
  httpsPort: number,
  services: Services,
): readonly (ListenerSet | TlsRoute)[] {
  const { metadata } = ingress;
  const serviceOf = (name: string) => services.get(`${metadata.namespace}/${name}`);
  return (features.passesTls === true ? hosts : []).flatMap(({ host, paths }, index) => {
    const { backend } = paths.find(({ path }) => path === '/') ?? paths[0] ?? {};
    if (!backend || host === '') return [];
    const name = `${routeNameOf(metadata.name, index)}:tls`;
    const common = { apiVersion: `${GATEWAY_GROUP}/v1`, metadata: { ...metadata, name } };
    return [
      {
        ...common,
        kind: 'ListenerSet',
        spec: {
          parentRef: gatewayRefOf(className),
          listeners: [
            {
              name: 'tls',
              hostname: host,
              port: httpsPort,
              protocol: 'TLS',
              tls: { mode: 'Passthrough' },
              allowedRoutes: { namespaces: { from: 'Same' } },
            },
          ],
        },
      },
      {
        ...common,
        kind: 'TLSRoute',
        spec: {
          parentRefs: [{ group: GATEWAY_GROUP, kind: 'ListenerSet', name }],
          hostnames: [host],
          rules: [{ backendRefs: [toBackendRef(backend, serviceOf)] }],
        },
      },
    ];
  });
}
