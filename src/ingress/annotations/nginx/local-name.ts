import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';

/** The name of an object that guards something: `name`, or `namespace/name` in the namespace of the Ingress. */
export function readLocalName(
  annotations: AnnotationReader,
  annotation: string,
  { metadata: { namespace } }: Ingress,
): string | undefined {
  const text = annotations.text(annotation);
  if (text === undefined) return undefined;
  const [name = '', ...before] = text.split('/').reverse();
  const isLocal = before.length === 0 || (before.length === 1 && before[0] === namespace);
  if (isLocal && /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(name)) return name;
  const why = isLocal ? `"${text}" is no name` : `"${text}" must be in the namespace ${namespace}`;
  annotations.refuse(annotation, why, { isGuard: true });
  return undefined;
}
