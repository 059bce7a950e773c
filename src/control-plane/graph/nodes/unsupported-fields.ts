import { aboutField, detailed, type Message } from '../../../shared/causes/problem-message.js';
import type { KubernetesObject } from '../../apis/meta.js';

/**
 * The paths where an unknown field may restrict access: ignoring it would serve more than its author meant, so the part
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

/**
 * The unknown fields that may restrict behaviour: all of them, or those below a path, named relative to it.
 */
export function narrowingFields(
  { unsupportedFields = [] }: KubernetesObject,
  path?: string,
): readonly string[] {
  const prefix = path === undefined ? '' : `${path}.`;
  return unsupportedFields.flatMap((field) =>
    field.startsWith(prefix) && NARROWING.test(field) ? [field.slice(prefix.length)] : [],
  );
}

/** All unknown fields, for objects in which any field may restrict behaviour. */
export function unknownFields({ unsupportedFields = [] }: KubernetesObject): readonly string[] {
  return unsupportedFields;
}

/** What the nodes of objects have in common. */
export interface WithIgnoredFields {
  /** Unknown fields that do not restrict behaviour. The object is served as if they were absent. */
  readonly ignoredFields?: readonly string[];
}

export function ignoredFieldsOf({ unsupportedFields = [] }: KubernetesObject): WithIgnoredFields {
  const ignored = unsupportedFields.filter((field) => !NARROWING.test(field));
  return ignored.length > 0 ? { ignoredFields: ignored } : {};
}

/** Returns why this version cannot read all of an object. It is used for kinds in which any field may restrict access. */
export function describeUnreadable(object: KubernetesObject): Message | undefined {
  const { invalidField, invalidReason, unsupportedFields = [] } = object;
  if (invalidField === undefined)
    return unsupportedFields.length > 0 ? describeUnsupported(unsupportedFields) : undefined;
  const message = aboutField(invalidField || 'spec', invalidReason ?? 'is invalid');
  return invalidReason === undefined ? detailed(message, { id: 'InvalidManifest' }) : message;
}

export function describeUnsupported(fields: readonly string[]): Message {
  return detailed(`${fields.join(', ')} ${fields.length === 1 ? 'is' : 'are'} not supported`, {
    field: fields[0] ?? '',
  });
}
