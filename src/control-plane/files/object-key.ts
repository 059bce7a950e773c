/** The namespace that a client uses for an object that names none. */
export const DEFAULT_NAMESPACE = 'default';

/** `kind/namespace/name`, or `kind/name` for cluster-scoped kinds. */
export function objectKey(kind: string, namespace: string | undefined, name: string): string {
  return namespace === undefined ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}
