/** Recognizes mistakes in files that may leave a route without a restriction. */
import { isRecord } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import { nearest } from '../../shared/util/text/nearest.js';
import { ACCESS_CONTROL_FIELDS, ROUTE_FIELDS } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { ACCESS_ROLES } from '../apis/source-gaps.js';
import { fieldPath, type FieldProblem, itemPath } from '../apis/validation/field-problem.js';
import type { RawObject } from './identify.js';

/** Routes and Gateways count, because a broader one takes the requests of one that is missing. */
const RESTRICTING_KINDS = Object.entries(ACCESS_ROLES).flatMap(([kind, role]) =>
  role === 'restricts' || role === 'exposes' ? [kind] : [],
);
const ACCESS_ANNOTATION = /auth-|source-range|required-policies|modsecurity|snippet|limit-/;
const REQUIRED_POLICIES = 'trickstercache.org/required-policies';

/** Whether a document that cannot be parsed may hold a restriction. A manifest may, unless its kind shows otherwise. */
export function textMayRestrict(text: string): boolean {
  const kinds = Array.from(text.matchAll(/^kind: +["']?(\w+)/gm), ([, kind = '']) => kind);
  // A lost `---` joins two objects.
  const isIdentified = kinds.length > 0 && kinds.length >= (text.match(/^apiVersion\b/gm)?.length ?? 0);
  if (!isIdentified) return /\b(apiVersion|targetRefs?|targetSelectors)\b|\bkind["']?:/.test(text);
  return kinds.some((kind) =>
    Object.hasOwn(ACCESS_ROLES, kind)
      ? RESTRICTING_KINDS.includes(kind)
      : /(Policy|List)$/.test(kind) || nearest(kind, RESTRICTING_KINDS) !== undefined,
  );
}

/** Whether an invalid object has a restriction of its own. Its kind may be what is wrong. */
export function objectRestricts(raw: RawObject): boolean {
  const { kind, spec } = raw;
  if (kind === 'TricksterTrafficPolicy') return !isRecord(spec) || Object.keys(spec).some(fieldMayRestrict);
  return (
    (isRecord(spec) && hasAccessControl(spec)) ||
    someField(
      spec,
      (field, value) => field === 'type' && (value === 'ExternalAuth' || value === 'ExtensionRef'),
    ) ||
    someField(spec, (field) => field === 'externalAuth' || field === 'extensionRef') ||
    (kind === 'Ingress' && Object.keys(annotationsOf(raw)).some((name) => ACCESS_ANNOTATION.test(name)))
  );
}

/** The substitute of an invalid policy cannot close a target whose name or kind is invalid, unless only the kind's case is. */
export function hasUnclearTarget({ spec }: RawObject, problems: readonly FieldProblem[]): boolean {
  const refs = isRecord(spec) ? spec['targetRefs'] : undefined;
  return problems.some(({ path }) => {
    const index = /^spec\.targetRefs\[(\d+)\]\.kind$/.exec(path)?.[1];
    const ref: unknown = index !== undefined && Array.isArray(refs) ? refs[Number(index)] : undefined;
    if (!isRecord(ref)) return /^spec\.target(Refs|Selectors)\[\d+\](\.kind|\.name)?$/.test(path);
    return !RESTRICTING_KINDS.some((kind) => kind.toLowerCase() === String(ref['kind']).toLowerCase());
  });
}

export function hasAccessControl(spec: object): boolean {
  return ACCESS_CONTROL_FIELDS.some((field) => Object.hasOwn(spec, field));
}

/** An unknown field may be a misspelled access control, such as `ipAcl`. */
function fieldMayRestrict(field: string): boolean {
  return (
    ACCESS_CONTROL_FIELDS.includes(field) ||
    ![...ROUTE_FIELDS, 'targetRefs', 'targetSelectors', 'backends'].includes(field)
  );
}

/** Restrictions of a valid object whose key has no value, as after its last line was commented out. */
export function emptyRestrictions(raw: RawObject): readonly FieldProblem[] {
  const { kind, spec } = raw;
  const paths =
    kind === 'TricksterTrafficPolicy' && isRecord(spec)
      ? ACCESS_CONTROL_FIELDS.flatMap((field) => nullPaths(spec[field], `spec.${field}`))
      : nullPaths(
          annotationsOf(raw)[REQUIRED_POLICIES],
          fieldPath('metadata.annotations', REQUIRED_POLICIES),
        );
  return paths.map((path) => ({
    path,
    message: 'has no value and is ignored, so it restricts nothing: give it a value, or remove the key',
  }));
}

function nullPaths(value: unknown, path: string): readonly string[] {
  if (value === null) return [path];
  if (Array.isArray(value)) return value.flatMap((item, index) => nullPaths(item, itemPath(path, index)));
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([name, item]) => nullPaths(item, fieldPath(path, name)));
}

function annotationsOf({ metadata }: RawObject): RawObject {
  return isRecord(metadata) && isRecord(metadata['annotations']) ? metadata['annotations'] : {};
}
