import type { CachePurge } from '../../../../src/control-plane/apis/infra/cache-purge.js';

/** A CachePurge of the namespace `shop`. */
export function purgeOf(name: string, spec: Partial<CachePurge['spec']>): CachePurge {
  return {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'CachePurge',
    metadata: { namespace: 'shop', name, uid: `uid-${name}` },
    spec: { everything: false, soft: false, ttlSecondsAfterFinished: 60, ...spec },
  };
}
