import type { AnyObject } from '../apis/objects.js';

export interface ReadObject {
  /** `kind/namespace/name`, or `kind/name` for cluster-scoped kinds. */
  readonly key: string;
  readonly object: AnyObject;
  /** The document is invalid. This substitute applies if the object has no earlier valid version. */
  readonly standsIn?: true;
  /** The document states no namespace, so the object is in `default` only by assumption. */
  readonly lacksNamespace?: true;
  /** Line within the document of a field of the object, or of the object for `''`. */
  readonly lineOf: (path: string) => number;
}

/** The namespace that a client uses for an object that names none. */
export const DEFAULT_NAMESPACE = 'default';

/** `kind/namespace/name`, or `kind/name` for cluster-scoped kinds. */
export function objectKey(kind: string, namespace: string | undefined, name: string): string {
  return namespace === undefined ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}
