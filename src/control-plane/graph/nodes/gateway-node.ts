import type { LabelSelector } from '../../apis/label-selector.js';
import type { Condition } from '../../apis/meta.js';
import type { AddressRequests } from '../addresses/address-requests.js';
import type { CertificateNode } from '../references/certificate-node.js';
import type { ClassParameters } from './class-parameters.js';
import type { ListenerNode } from './listener-node.js';
import type { Aged } from '../conflicts/aged.js';
import type { ObjectRef } from '../../apis/object-ref.js';
import type { WithIgnoredFields } from './unsupported-fields.js';

/** A GatewayClass that this controller manages. */
export interface ClassNode extends WithIgnoredFields {
  readonly name: string;
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly accepted: Condition;
  /** Absent when the class has bad parameters: its Gateways are not served. */
  readonly parameters?: ClassParameters;
}

/**
 * A Gateway of a managed class, before it is compared with others. It does not hold the object, which changes
 * with every status write.
 */
export interface GatewayNode extends Aged, WithIgnoredFields, AddressRequests {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly className: string;
  readonly parameters: ClassParameters;
  readonly listeners: readonly ListenerNode[];
  readonly allowedListeners: { readonly from: string; readonly selector?: LabelSelector };
  /** Why the whole Gateway cannot be served, regardless of its listeners. */
  readonly refused?: Condition;
  /** References outside of listeners. */
  readonly unresolved?: Condition;
  readonly clientCertificate?: CertificateNode;
  readonly insecureFallback: boolean;
  readonly isDefault: boolean;
  readonly infrastructure: Infrastructure;
}

/** The labels and annotations of everything that is created for the Gateway. */
export interface Infrastructure {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}
