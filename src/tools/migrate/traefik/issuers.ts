/** Finds the issuers of cert-manager whose HTTP-01 challenges Traefik serves. Their certificates expire weeks after it is gone. */

import { controllerOfClass, TRAEFIK } from '../../../control-plane/apis/ingress/foreign-annotations.js';
import { defaultClassOf } from '../../../control-plane/apis/ingress/ingress-class.js';
import { isRecord, recordsOf } from '../../../shared/util/is-record.js';
import { type Fields, type SourceObject, valueAt, type Workspace } from '../conversion.js';
import { implementationOf } from '../source-gateway.js';

export function dependentIssuers(workspace: Workspace): readonly SourceObject[] {
  return workspace.settings.related.filter((issuer) =>
    recordsOf(valueAt(issuer.spec, ['acme', 'solvers'])).some(
      ({ http01 }) => isRecord(http01) && usesTraefik(http01, issuer, workspace),
    ),
  );
}

export function reportIssuers(workspace: Workspace): void {
  for (const issuer of dependentIssuers(workspace)) {
    const { name } = issuer.metadata;
    workspace.reportClosed(
      issuer.kind === 'ClusterIssuer' ? { ...issuer, metadata: { name } } : issuer,
      'has an HTTP-01 solver that Traefik serves, so its certificates stop renewing: when clients move, replace it with a gatewayHTTPRoute solver for the new Gateway',
    );
  }
}

function usesTraefik(
  { ingress, gatewayHTTPRoute }: Fields,
  issuer: SourceObject,
  workspace: Workspace,
): boolean {
  const { IngressClass, Gateway } = workspace.cluster;
  if (isRecord(gatewayHTTPRoute))
    return recordsOf(gatewayHTTPRoute['parentRefs']).some(
      ({ name, namespace = issuer.metadata.namespace }) => {
        const gateway = Gateway.get(`${String(namespace)}/${String(name)}`);
        return gateway !== undefined && implementationOf(gateway, workspace) === 'Traefik';
      },
    );
  const className = isRecord(ingress) ? (ingress['ingressClassName'] ?? ingress['class']) : undefined;
  const name = typeof className === 'string' ? className : defaultClassOf(IngressClass);
  if (name === undefined) return true;
  // A class of an unknown controller may be one that an argument of Traefik names.
  const controller = IngressClass.get(name)?.spec.controller;
  if (controller !== undefined) return controllerOfClass(controller) === TRAEFIK;
  return !/nginx|trickster/.test(name) && (controllerOfClass(name) ?? TRAEFIK) === TRAEFIK;
}
