import { type NamespacedName, parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { Gateway, ReferenceGrant } from '../apis/gateway/index.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { GATEWAY_NAMESPACE, impliedName } from '../apis/ingress/implied-names.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { impliedGrant } from './implied-objects.js';
import { POLICY_API_VERSION, targetOf } from './implied-policies.js';
import type { ServedIngress } from './served-ingress.js';

/**
 * A policy for each client certificate requirement. They are separate from the main policy, so that `satisfy: any`
 * never accepts a password instead of a certificate.
 *
 * @example
 * // in:  Ingress web with auth-tls-secret: shop/ca
 * // out: TricksterTrafficPolicy ingress:web:certificates, whose authentication.clientCertificate names that Secret
 */
export function certificatePolicies({
  ingress,
  certificateGuards = [],
}: ServedIngress): readonly TricksterTrafficPolicy[] {
  const { metadata } = ingress;
  return certificateGuards.map((clientCertificate, index) => ({
    apiVersion: POLICY_API_VERSION,
    kind: 'TricksterTrafficPolicy',
    metadata: { ...metadata, name: `${impliedName(metadata.name)}:certificates${index === 0 ? '' : index}` },
    spec: { targetRefs: [targetOf(ingress)], authentication: { clientCertificate } },
  }));
}

/** The CA Secrets that the Ingresses of a class refer to. */
export function authoritiesOf(ofClass: readonly ServedIngress[]): readonly NamespacedName[] {
  const keys = ofClass.flatMap(({ ingress, certificateGuards = [] }) =>
    certificateGuards.flatMap(({ caFrom }) =>
      caFrom ? [`${ingress.metadata.namespace}/${caFrom.name}`] : [],
    ),
  );
  return [...new Set(keys)].sort().map(parseNamespacedName);
}

/** The port requests a certificate from every client but requires none. The policies of each Ingress verify it. */
export function withClientValidation(gateway: Gateway, authorities: readonly NamespacedName[]): Gateway {
  if (authorities.length === 0) return gateway;
  const caCertificateRefs = authorities.map((one) => ({ group: '', kind: 'Secret', ...one }));
  const validation = { mode: 'AllowInsecureFallback', caCertificateRefs } as const;
  return { ...gateway, spec: { ...gateway.spec, tls: { frontend: { default: { validation } } } } };
}

/**
 * Lets the Gateway use the CA Secrets, which are in other namespaces.
 *
 * @example
 * // in:  the Gateway nginx and the CA Secret shop/ca
 * // out: ReferenceGrant shop/ingress:nginx:ca, from Gateways to that Secret
 */
export function authorityGrants(
  { metadata }: Gateway,
  authorities: readonly NamespacedName[],
): readonly ReferenceGrant[] {
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: GATEWAY_NAMESPACE };
  return authorities.map((secret) =>
    impliedGrant(`${impliedName(metadata.name)}:${secret.name}`, from, { kind: 'Secret', ...secret }),
  );
}
