/** Recognizes mistakes in files that may leave a route without a restriction. */
import type { TSchema } from '@sinclair/typebox';

import { isRecord, recordOf } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import { nearest } from '../../shared/util/text/nearest.js';
import { mayLimitSharing } from '../apis/policy/sharing-limits.js';
import { cachePolicySettings } from '../apis/policy/trickster-cache-policy.js';
import {
  ACCESS_CONTROL_FIELDS,
  ADDRESS_FIELDS,
  checksAddress,
  ROUTE_FIELDS,
  TricksterTrafficPolicySchema,
} from '../apis/policy/traffic/trickster-traffic-policy.js';
import { withoutDetectMode } from '../apis/policy/traffic/skipped-rules.js';
import { ACCESS_ROLES } from '../apis/source-gaps.js';
import { parseObject } from '../apis/validate.js';
import { fieldPath, type FieldProblem, itemPath } from '../apis/validation/field-problem.js';
import { propertyOf, type SchemaNode, valuesOf } from '../apis/validation/schema-node.js';
import { resemblesRequiredPolicies } from '../apis/ingress/required-policies-annotation.js';
import type { RawObject } from './identify.js';

/** Routes and Gateways count, because a broader one takes the requests of one that is missing. */
const RESTRICTING_KINDS = Object.entries(ACCESS_ROLES).flatMap(([kind, role]) =>
  role === 'restricts' || role === 'exposes' ? [kind] : [],
);
const ACCESS_ANNOTATION = /auth-|source-range|required-policies|modsecurity|snippet|limit-/;
const ANNOTATION_PREFIX = /^[\w-]+\.[\w.-]+\//;
const TARGET_FIELDS = ['targetRefs', 'targetSelectors'];
const CACHE_FIELDS = Object.keys(cachePolicySettings);
const HTTP_FIELDS = ROUTE_FIELDS.filter((field) => !ADDRESS_FIELDS.includes(field));
const SPEC_SCHEMA: TSchema = TricksterTrafficPolicySchema.properties.spec;
const OBJECT_FIELDS = ['apiVersion', 'kind', 'metadata', 'spec', 'status'];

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

/**
 * Whether an invalid object has a restriction of its own. One counts at any depth, because the mistake may be its
 * indentation or the name of a key above it.
 *
 * @param kind the intended one, if the object's own is wrong.
 */
export function objectRestricts(raw: RawObject, kind = raw['kind']): boolean {
  const { spec } = raw;
  if (kind === 'BackendTLSPolicy' || isPolicyWithoutKind(raw)) return true;
  if (kind === 'TricksterCachePolicy' || kind === 'TricksterTrafficPolicy')
    return !isRecord(spec) || policyRestricts(raw, spec, kind);
  return (
    someField(raw, (field, value) => isAccessAnnotation(field, kind) || isGuardFilter(field, value)) ||
    someField(raw, (field, value) => [field, value].some((text) => mentionsAccessAnnotation(text, kind))) ||
    (isRecord(spec) && specRestricts(spec, kind))
  );
}

/** YAML reads `name:value` and `name=value` as one string. */
function mentionsAccessAnnotation(text: unknown, kind: unknown): boolean {
  if (typeof text !== 'string') return false;
  return text
    .split(/[\s:=,"']/)
    .some((word) => ANNOTATION_PREFIX.test(word) && isAccessAnnotation(word, kind));
}

function policyRestricts(raw: RawObject, spec: RawObject, kind: string): boolean {
  if (Object.keys(raw).some((field) => !OBJECT_FIELDS.includes(field))) return true;
  if (kind === 'TricksterTrafficPolicy') {
    const enforcing = withoutDetectMode(spec);
    return (
      Object.keys(enforcing).some(fieldMayRestrict) ||
      someField(
        { ...raw, spec: enforcing },
        (field) => isAnyOf(field, ACCESS_CONTROL_FIELDS) || /Snippets?$/.test(field),
      )
    );
  }
  return (
    mayLimitSharing(spec) ||
    someField(
      raw,
      (field, value) =>
        isAnyOf(field, CACHE_FIELDS) &&
        mayLimitSharing({ [field]: value }) &&
        // That is the label in a selector.
        !(field === 'key' && typeof value === 'string'),
    )
  );
}

/**
 * Whether an invalid traffic policy leaves TCP, TLS and UDP open: every field is known and readable, and without those that
 * need HTTP it is valid and checks no address. Anything else may be a damaged address list.
 */
export function failsOnlyHttp(raw: RawObject, spec: RawObject): boolean {
  if ('status' in raw || !isReadable(spec, SPEC_SCHEMA)) return false;
  const rest = Object.fromEntries(Object.entries(spec).filter(([field]) => !HTTP_FIELDS.includes(field)));
  const parsed = parseObject('TricksterTrafficPolicy', { ...raw, spec: rest }, 'strict');
  return 'object' in parsed && !checksAddress(parsed.object.spec);
}

/** At every depth, keys are known and have a value, and maps and lists are where the schema has them. */
function isReadable(value: unknown, node: SchemaNode | undefined): boolean {
  if (!node || value === null) return false;
  if (node.anyOf) return node.anyOf.some((option) => isReadable(value, option));
  if (node.type === 'array') return Array.isArray(value) && value.every((one) => isReadable(one, node.items));
  if (node.type !== 'object')
    return typeof value !== 'object' && !(typeof value === 'string' && value.split(/\s/).some(isAddressKey));
  return (
    isRecord(value) &&
    Object.entries(value).every(
      ([field, inner]) =>
        !(valuesOf(node) && isAnyOf(field, ADDRESS_FIELDS)) &&
        isReadable(inner, propertyOf(node, field) ?? valuesOf(node)),
    )
  );
}

/** A block scalar swallows a key that is indented too far. */
function isAddressKey(word: string): boolean {
  return ADDRESS_FIELDS.some((field) => word.startsWith(`${field}:`));
}

function isAnyOf(field: string, known: readonly string[]): boolean {
  return known.some((one) => one.toLowerCase() === field.toLowerCase());
}

function isGuardFilter(field: string, value: unknown): boolean {
  if (field === 'type') return value === 'ExternalAuth' || value === 'ExtensionRef';
  return field === 'externalAuth' || field === 'extensionRef';
}

function isPolicyWithoutKind({ kind, spec }: RawObject): boolean {
  return typeof kind !== 'string' && isRecord(spec) && TARGET_FIELDS.some((field) => field in spec);
}

function specRestricts(spec: RawObject, kind: unknown): boolean {
  const rules = kind === 'HTTPRoute' || kind === 'GRPCRoute' ? spec['rules'] : undefined;
  return hasAccessControl(spec) || (Array.isArray(rules) && rules.filter(isRecord).some(isBlockingRule));
}

/** A rule without backends keeps its requests from a broader rule, and a redirect to HTTPS keeps them from clear text. */
function isBlockingRule(rule: RawObject): boolean {
  if (someField(rule, (field, value) => field === 'scheme' && value === 'https')) return true;
  return !someField(rule, (field, value) => {
    const isEmpty = value === null || (Array.isArray(value) && value.length === 0);
    return !isEmpty && (field === 'backends' || resembles(field, ['backendRefs', 'requestRedirect']));
  });
}

export function resembles(name: string, known: readonly string[]): boolean {
  return known.includes(name) || nearest(name, known) !== undefined;
}

/** Whether the substitute of an invalid policy may miss one of the intended targets. */
export function hasUnclearTarget({ metadata, spec }: RawObject, problems: readonly FieldProblem[]): boolean {
  if (!isRecord(metadata) || !isRecord(spec)) return true;
  // The substitute takes `targetRef` in place of `targetRefs`.
  const read = ['targetSelectors', spec['targetRefs'] ? 'targetRefs' : 'targetRef'];
  const isUnread = (field: string): boolean =>
    !read.includes(field) && (field.startsWith('target') || resembles(field, TARGET_FIELDS));
  const hasNamespace = typeof metadata['namespace'] === 'string';
  return (
    Object.keys(spec).some(isUnread) ||
    ![spec['targetRefs'] ?? spec['targetRef'] ?? []].flat().every(isNamedTarget) ||
    problems.some(
      ({ path }) =>
        isTargetProblem(path, spec['targetRefs']) || (!hasNamespace && MISPLACED_NAMESPACE.test(path)),
    )
  );
}

export function isNamedTarget(target: unknown): target is RawObject {
  return isRecord(target) && typeof target['kind'] === 'string' && typeof target['name'] === 'string';
}

const MISPLACED_NAMESPACE = /^(metadata\.\w+|(spec\.)?namespace)$/;

/** The substitute still closes a target if only the case of its kind is wrong. */
function isTargetProblem(path: string, refs: unknown): boolean {
  const index = /^spec\.targetRefs\[(\d+)\]\.kind$/.exec(path)?.[1];
  const ref: unknown = index !== undefined && Array.isArray(refs) ? refs[Number(index)] : undefined;
  if (!isRecord(ref))
    return /^(target|metadata\.namespace$|spec\.target(Refs|Selectors)\[\d+\](\.(kind|name|namespace|sectionName))?$)/.test(
      path,
    );
  return !RESTRICTING_KINDS.some((kind) => kind.toLowerCase() === String(ref['kind']).toLowerCase());
}

export function hasAccessControl(spec: object): boolean {
  return ACCESS_CONTROL_FIELDS.some((field) => Object.hasOwn(spec, field));
}

/** An unknown field may be a misspelled access control, such as `ipAcl`. */
function fieldMayRestrict(field: string): boolean {
  return (
    ACCESS_CONTROL_FIELDS.includes(field) || ![...ROUTE_FIELDS, ...TARGET_FIELDS, 'backends'].includes(field)
  );
}

/** Restrictions of a valid object whose key has no value, as after its last line was commented out. */
export function emptyRestrictions(raw: RawObject): readonly FieldProblem[] {
  const { kind, spec } = raw;
  const paths =
    kind === 'TricksterTrafficPolicy' && isRecord(spec)
      ? ACCESS_CONTROL_FIELDS.flatMap((field) => nullPaths(spec[field], `spec.${field}`))
      : accessAnnotationsOf(raw).flatMap(([name, value]) =>
          nullPaths(value, fieldPath('metadata.annotations', name)),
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

function accessAnnotationsOf({ kind, metadata }: RawObject): readonly (readonly [string, unknown])[] {
  const annotations = recordOf(recordOf(metadata)['annotations']);
  return Object.entries(annotations).filter(([name]) => isAccessAnnotation(name, kind));
}

function isAccessAnnotation(name: string, kind: unknown): boolean {
  return kind === 'Ingress' ? ACCESS_ANNOTATION.test(name) : resemblesRequiredPolicies(name);
}
