import type { ObjectRef } from '../apis/object-ref.js';
import { textOf } from '../kube/watch/status-cache.js';

/** `namespace/name`, or `name` for cluster-scoped objects. */
export function objectKey({ namespace, name }: Pick<ObjectRef, 'namespace' | 'name'>): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}

/** A string key for an object of any kind. */
export function textOfObject(object: Pick<ObjectRef, 'kind' | 'namespace' | 'name'>): string {
  return textOf({ kind: object.kind, key: objectKey(object) });
}
