import type { Ingress } from '../apis/ingress/index.js';
import type { ClientCertificateTraits, IngressTraits } from './annotations/ingress-traits.js';
import type { IngressHost } from './ingress-hosts.js';

/** An Ingress that this controller serves, with its annotations read. */
export interface ServedIngress {
  readonly ingress: Ingress;
  readonly className: string;
  readonly traits: IngressTraits;
  /** The client certificate requirements. All of them apply. */
  readonly certificateGuards?: readonly CertificateGuard[];
  /** The entries of `spec.tls` that have neither a Secret nor a default certificate. */
  readonly withoutCertificate?: readonly string[];
  /** Secrets of `spec.tls` that do not exist. Their hosts have the default certificate. */
  readonly missingSecrets?: readonly string[];
  /** Each host becomes a route, named after its index here. */
  readonly hosts: readonly IngressHost[];
}

export type CertificateGuard = NonNullable<ClientCertificateTraits['authentication']>;
