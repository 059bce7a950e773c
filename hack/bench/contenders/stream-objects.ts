import * as k8s from '../../../test/support/manifests.js';

const PROTOCOLS = ['TCP', 'UDP'] as const;

/** TCP and UDP at the same port. */
export function streamListeners(port: number): object[] {
  return PROTOCOLS.map((protocol) => ({ name: protocol.toLowerCase(), port, protocol }));
}

/** Connections and datagrams to the origin. */
export function streamRoutes(): object[] {
  return PROTOCOLS.map((protocol) =>
    k8s.manifest(`${protocol}Route gateway.networking.k8s.io/v1alpha2`, `bench/${protocol.toLowerCase()}`, {
      parentRefs: [{ name: 'bench', sectionName: protocol.toLowerCase() }],
      rules: [{ backendRefs: [{ name: 'origin', port: 80 }] }],
    }),
  );
}
