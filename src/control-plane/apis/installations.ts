import type { ClusterSnapshot } from './cluster-snapshot.js';
import { TRICKSTER_GROUP } from './groups.js';

/** Whether the cluster has several installations of this gateway: classes with different controller names in our domain. */
export function hasSeveralInstallations({ GatewayClass, IngressClass }: ClusterSnapshot): boolean {
  const controllers = [
    ...[...GatewayClass.values()].map(({ spec }) => spec.controllerName),
    ...[...IngressClass.values()].map(({ spec }) => spec.controller),
  ];
  return new Set(controllers.filter((name) => name.startsWith(`${TRICKSTER_GROUP}/`))).size > 1;
}
