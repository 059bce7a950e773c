import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { dependsOn, ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { blockedNamespaces, describeGaps, isReported } from '../../control-plane/apis/source-gaps.js';
import type { Problem } from '../management/api/overview.js';

const ASK_OPERATORS = "Ask the gateway's operators to run kubectl trickster status -A.";

/**
 * Says that the gateway may not know the objects of a namespace. The API server's errors are left out, because they name the
 * gateway's account and addresses.
 */
export function gapProblems(namespace: string, cluster: ClusterSnapshot): readonly Problem[] {
  const gaps = (cluster.gaps ?? []).filter(isReported);
  const own = gaps
    .filter((gap) => gap.namespace === namespace)
    .map((gap) => ({ ...gap, problem: 'the gateway cannot read them' }));
  const fix = `Check that the namespace has a RoleBinding for the gateway's service account. ${ASK_OPERATORS}`;
  const problems = describeGaps(own).map((cause) => problemOf(cause, fix));
  if (gaps.some((gap) => gap.namespace === undefined) || waitsForOthers(namespace, { ...cluster, gaps }))
    problems.push(
      problemOf(
        'The gateway cannot read some objects outside this namespace, so new and changed routes may wait.',
        ASK_OPERATORS,
      ),
    );
  return problems;
}

function waitsForOthers(namespace: string, cluster: ClusterSnapshot): boolean {
  const blocked = new Set(blockedNamespaces(cluster).filter((name) => name !== namespace));
  return (
    blocked.size > 0 &&
    [...ROUTE_KINDS, 'Ingress' as const].some((kind) =>
      [...cluster[kind].values()].some(
        (route) => route.metadata.namespace === namespace && dependsOn(blocked, route, [cluster]),
      ),
    )
  );
}

function problemOf(cause: string, fix: string): Problem {
  return { severity: 'error', subject: 'Kubernetes API', cause, fix };
}
