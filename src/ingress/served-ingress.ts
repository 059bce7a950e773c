import type { Ingress } from '../apis/ingress/index.js';
import type { ClientCertificateTraits, IngressTraits } from './annotations/ingress-traits.js';
import type { IngressHost } from './ingress-hosts.js';

/** An Ingress that is ours, and what its annotations ask for. */
export interface ServedIngress {
  readonly ingress: Ingress;
  readonly className: string;
  readonly traits: IngressTraits;
  /** What certificates clients have to show: each of them counts. */
  readonly certificateGuards?: readonly CertificateGuard[];
  /** Fields of `spec.tls` whose hosts have no certificate at all. */
  readonly withoutCertificate?: readonly string[];
  /** Secrets of `spec.tls` that do not exist. Their hosts have the default certificate. */
  readonly missingSecrets?: readonly string[];
  /** Each is a route, which is named after its place here. */
  readonly hosts: readonly IngressHost[];
}

export type CertificateGuard = NonNullable<ClientCertificateTraits['authentication']>;
