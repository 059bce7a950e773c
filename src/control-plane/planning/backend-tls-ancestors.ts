import type { Condition } from '../apis/meta.js';
import { backendTlsConditions } from '../graph/conditions/backend-tls-policy.js';
import type { BackendTlsNode, BackendTlsTarget } from '../graph/policies/backend-tls-node.js';
import type { BackendUse } from '../graph/policies/backend-use.js';
import { winnerOfTarget, type BackendTlsResolution } from '../graph/policies/resolve-backend-tls.js';
import { gatewayAncestor } from './gateway-ancestor.js';
import type { AncestorStatus } from './status-plan.js';

/** An entry for each Gateway whose routes send to what the policy targets, sorted. */
export function backendTlsAncestors(
  node: BackendTlsNode,
  resolution: BackendTlsResolution,
  use: BackendUse,
  controllerName: string,
): readonly AncestorStatus[] {
  const lostTo = (target: BackendTlsTarget): BackendTlsNode | undefined => {
    const winner = winnerOfTarget(target, resolution);
    return winner === node ? undefined : winner;
  };
  const byGateway = new Map<string, BackendTlsTarget[]>();
  for (const target of node.targets) {
    for (const gateway of use.gatewaysOf(target.service, target.sectionName)) {
      const targets = byGateway.get(gateway);
      if (targets) targets.push(target);
      else byGateway.set(gateway, [target]);
    }
  }
  return [...byGateway.keys()].sort().map((gateway) => {
    const targets = byGateway.get(gateway) ?? [];
    const lost = targets.flatMap((target) => {
      const winner = lostTo(target);
      return winner
        ? [
            `The older BackendTLSPolicy ${winner.id} has the same target (${describe(target)}); merge the two policies`,
          ]
        : [];
    });
    const accepted = evaluate(node, lost, targets.length);
    return gatewayAncestor(gateway, controllerName, [accepted, node.resolvedRefs]);
  });
}

function evaluate(node: BackendTlsNode, lost: readonly string[], targets: number): Condition {
  if (lost.length === 0) return node.accepted;
  if (lost.length === targets) return backendTlsConditions.conflicted(lost.join('; '));
  return node.accepted.status === 'True'
    ? backendTlsConditions.partlyConflicted(lost.join('; '))
    : node.accepted;
}

function describe({ service, sectionName }: BackendTlsTarget): string {
  return sectionName === undefined ? `Service ${service}` : `Port ${sectionName} of Service ${service}`;
}
