import type { ObjectRef } from '../../apis/object-ref.js';
import type { Condition } from '../../apis/meta.js';
import type { BackendTarget } from '../references/resolved-backend.js';
import type { CertificateNode } from '../references/certificate-node.js';

/** An XBackend with its references resolved (GEP-4894). */
export interface XBackendNode {
  readonly id: string;
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly accepted: Condition;
  /** Has a `fault` if the XBackend is not accepted. */
  readonly target: BackendTarget;
  readonly certificate?: CertificateNode;
  /** Of type EndpointSelector. */
  readonly selection?: PodSelection;
}

/** A headless Service makes Kubernetes list the selected pods in EndpointSlices, so the gateway need not watch pods. */
export interface PodSelection {
  readonly service: string;
  readonly portName: string;
  readonly port: number;
  readonly selector: Readonly<Record<string, string>>;
  /** A change makes the writer apply the Service again. */
  readonly exists: boolean;
}
