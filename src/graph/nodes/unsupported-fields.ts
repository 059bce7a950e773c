import type { KubernetesObject } from '../../apis/meta.js';

/**
 * The places where an unknown field may restrict access: ignoring it would serve more than its author meant, so the part
 * that has it is not served. Defaults that a newer CRD fills in never get here, see `kube/watch/crd-defaults`.
 */
const NARROWING = new RegExp(
  [
    String.raw`^spec\.rules\[\d+\]\.(backendRefs\[\d+\]\.)?(matches|filters)\b`,
    String.raw`^spec\.(listeners|addresses)\[`,
    String.raw`^spec\.(tls|allowedListeners)\b`,
    // BackendTLSPolicy and ReferenceGrant.
    String.raw`^spec\.(validation|from|to)\b`,
  ].join('|'),
);

/** The narrowing fields that are not known here: all of them, or those below a path as they are called there. */
export function narrowingFields(
  { unsupportedFields = [] }: KubernetesObject,
  path?: string,
): readonly string[] {
  const prefix = path === undefined ? '' : `${path}.`;
  return unsupportedFields.flatMap((field) =>
    field.startsWith(prefix) && NARROWING.test(field) ? [field.slice(prefix.length)] : [],
  );
}

/** Everything that is not known here, for objects of which any part may narrow. */
export function unknownFields({ unsupportedFields = [] }: KubernetesObject): readonly string[] {
  return unsupportedFields;
}

/** What the nodes of objects have in common. */
export interface WithIgnoredFields {
  /** Fields that are not known here and do not narrow: all is served as if they were not there. */
  readonly ignoredFields?: readonly string[];
}

export function ignoredFieldsOf({ unsupportedFields = [] }: KubernetesObject): WithIgnoredFields {
  const ignored = unsupportedFields.filter((field) => !NARROWING.test(field));
  return ignored.length > 0 ? { ignoredFields: ignored } : {};
}

export function describeUnsupported(fields: readonly string[]): string {
  return `${fields.join(', ')} ${fields.length === 1 ? 'is' : 'are'} not supported`;
}
