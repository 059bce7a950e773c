import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Ingress } from '../../apis/ingress/index.js';
import { selectedTargets } from '../../graph/policies/selected-targets.js';
import type { Finding } from './finding.js';

/** Users' policies that target an Ingress must also name the routes that replace it. */
export function lostPolicies(
  { metadata: { namespace, name } }: Ingress,
  routes: readonly string[],
  cluster: ClusterSnapshot,
): readonly Finding[] {
  const { TricksterCachePolicy, TricksterTrafficPolicy } = cluster;
  const policies = [...TricksterCachePolicy.values(), ...TricksterTrafficPolicy.values()];
  return policies
    .filter(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        [...(spec.targetRefs ?? []), ...selectedTargets({ metadata, spec }, cluster)].some(
          (target) => target.kind === 'Ingress' && target.name === name,
        ),
    )
    .map((policy) => ({
      what: `${policy.kind} ${policy.metadata.name}`,
      message: `targets this Ingress: add to its spec.targetRefs ${routes.map((route) => `{ kind: HTTPRoute, name: ${route} }`).join(', ')}`,
      effect: 'different',
      isOfMigration: true,
    }));
}
