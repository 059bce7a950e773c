import type { SubjectAltName } from '../../../shared/ir/tls.js';
import type { Condition } from '../../apis/meta.js';
import type { Aged } from '../conflicts/aged.js';
import type { ObjectRef } from '../../apis/object-ref.js';
import type { CertificateNode } from '../references/certificate-node.js';
import type { HandshakeSettings } from './handshake-settings.js';
import type { WithIgnoredFields } from '../nodes/unsupported-fields.js';

/** A BackendTLSPolicy with its references resolved, before it is compared with others. */
export interface BackendTlsNode extends Aged, WithIgnoredFields {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly targets: readonly BackendTlsTarget[];
  /** The TLS settings. Absent if no request may be sent to the policy's targets. */
  readonly tls?: BackendTlsSettings;
  /** The client certificate to present instead of the Gateway's. */
  readonly certificate?: CertificateNode;
  /** Before it is compared with other policies. */
  readonly accepted: Condition;
  readonly resolvedRefs: Condition;
}

/** A Service, or the port of it that `sectionName` names. */
export interface BackendTlsTarget {
  /** `namespace/name`. */
  readonly service: string;
  readonly sectionName?: string;
}

export interface BackendTlsSettings extends HandshakeSettings {
  /** SNI; and the name of the certificate when there are no `subjectAltNames`. */
  readonly serverName: string;
  /** PEM; absent: the roots of the system. */
  readonly caBundle?: string;
  readonly subjectAltNames: readonly SubjectAltName[];
  /** Key of {@link BackendTlsNode.certificate}. */
  readonly clientCertificate?: string;
}

/** The policies of one Service: of its ports, and of the whole of it. */
export type ServiceTls = readonly {
  /** Name of the port. */
  readonly sectionName?: string | undefined;
  readonly policy: BackendTlsNode;
}[];
