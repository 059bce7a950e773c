import type { Kind } from './kinds.js';
import type { KubernetesObject } from './meta.js';

export interface ObjectRef {
  readonly kind: Kind;
  /** `''` for cluster-scoped kinds. */
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** What a route or policy is attached to, as `parentRef` and `ancestorRef` of its status say it. */
export interface ParentReference {
  readonly group: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
  readonly sectionName?: string;
  readonly port?: number;
}

export function objectRefOf(kind: Kind, { metadata }: KubernetesObject): ObjectRef {
  const { namespace = '', name, uid = '' } = metadata;
  return { kind, namespace, name, uid };
}
