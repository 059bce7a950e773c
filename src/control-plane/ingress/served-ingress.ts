import type { Ingress } from '../apis/ingress/index.js';
import type { ClientCertificateFeatures, IngressFeatures } from './annotations/ingress-features.js';
import type { IngressHost } from './ingress-hosts.js';

/** An Ingress that this controller serves, with its annotations read. */
export interface ServedIngress {
  readonly ingress: Ingress;
  readonly className: string;
  readonly features: IngressFeatures;
  /** The client certificate requirements. All of them apply. */
  readonly certificateGuards?: readonly CertificateGuard[];
  /** The entries of `spec.tls` that have neither a Secret nor a default certificate. */
  readonly withoutCertificate?: readonly string[];
  /** Secrets of `spec.tls` that do not exist. Their hosts have the default certificate. */
  readonly missingSecrets?: readonly string[];
  /** Each host becomes a route, named after its index here. */
  readonly hosts: readonly IngressHost[];
}

export type CertificateGuard = NonNullable<ClientCertificateFeatures['authentication']>;

/**
 * Whether `spec.defaultBackend` gets the hosts that no Ingress names. With `nginx_strict`, as in
 * ingress-nginx, the default backend of an Ingress with rules serves only the hosts of those rules.
 */
export function servesUnknownHosts({
  ingress,
  hosts,
  features,
}: Pick<ServedIngress, 'ingress' | 'hosts' | 'features'>): boolean {
  return ingress.spec.defaultBackend !== undefined && (hosts.length === 0 || features.nginxMode !== 'strict');
}
