import type { AnyObject } from '../apis/objects.js';

export interface ReadObject {
  /** `kind/namespace/name`, or `kind/name` for cluster-scoped kinds. */
  readonly key: string;
  readonly object: AnyObject;
  /** The document is invalid. This substitute applies if the object has no earlier valid version. */
  readonly standsIn?: true;
  /** Line within the document of a field of the object, or of the object for `''`. */
  readonly lineOf: (path: string) => number;
}
