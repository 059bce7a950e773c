import { Type, type Static, type TProperties, type TSchema, type TUnsafe } from '@sinclair/typebox';

import type { UnsupportedValue } from './unsupported-value.js';
import { resemblesRequiredPolicies } from './ingress/required-policies-annotation.js';
import { KONG_ROUTE_ANNOTATIONS } from './kong.js';

/**
 * The building blocks of the schemas of all kinds: words of the Gateway API (Hostname, SectionName, …) with the
 * patterns, bounds and defaults that its CRDs have.
 *
 * A property with a `default` is not optional in the TypeScript type: it is filled in before the object is typed.
 * Besides JSON schema's keywords these are ours:
 * - `form`: what a `pattern` means, for people ("a lower-case DNS name")
 * - `apiPattern`: the API's own pattern where `pattern` is an equivalent that needs no backtracking
 * - `unread`: fields of an object that are known, valid and dropped
 * - `absent`: what a missing field of an object from the API server becomes (older versions did not require it)
 * - `requiredSince`: the version from which on objects of files must have the field; before, `absent` counts
 * - `open`: a constant that is not listed is read as a value that is not supported (tolerant only)
 * - `keepKeys`: prefixes of the keys of a map that are kept
 * - `former`: a field that only earlier versions of the API have
 */
export type DeepReadonly<T> = T extends readonly (infer E)[]
  ? readonly DeepReadonly<E>[]
  : T extends object
    ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
    : T;

/** The type of the objects that a schema describes, all of it readonly. */
export type Described<S extends TSchema> = DeepReadonly<Static<S>>;

/** One of a few constants. */
export function oneOf<const T extends readonly (string | number)[]>(
  values: T,
  options: { readonly default?: T[number]; readonly description?: string; readonly open?: boolean } = {},
): TUnsafe<T[number]> {
  return Type.Unsafe<T[number]>(
    Type.Union(
      values.map((value) => Type.Literal(value)),
      options,
    ),
  );
}

/**
 * One of a few constants of an API that may learn more of them: {@link UnsupportedValue} stands for a newer one. What
 * a person writes must be one of the constants.
 */
export function openOneOf<const T extends readonly (string | number)[]>(
  values: T,
  options: { readonly default?: T[number] } = {},
): TUnsafe<T[number] | UnsupportedValue> {
  return Type.Unsafe<T[number] | UnsupportedValue>(oneOf(values, { ...options, open: true }));
}

const LABEL = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const SUBDOMAIN = `${LABEL}(\\.${LABEL})*`;
const TOKEN = "^[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+$";

export function subdomain() {
  return Type.String({
    minLength: 1,
    maxLength: 253,
    pattern: `^${SUBDOMAIN}$`,
    form: 'a lower-case DNS name such as "shop.example.com"',
  });
}

/** A host name whose first label may be `*`. */
export function hostname() {
  return Type.String({
    minLength: 1,
    maxLength: 253,
    pattern: `^(\\*\\.)?${SUBDOMAIN}$`,
    form: 'a lower-case DNS name such as "shop.example.com" or "*.example.com"',
  });
}

export function objectName() {
  return Type.String({ minLength: 1, maxLength: 253 });
}

export function namespaceName() {
  return Type.String({
    minLength: 1,
    maxLength: 63,
    pattern: `^${LABEL}$`,
    form: 'a lower-case DNS label such as "infra"',
  });
}

export function group(options: { readonly default?: string } = {}) {
  return Type.String({
    maxLength: 253,
    pattern: `^$|^${SUBDOMAIN}$`,
    form: 'an API group such as "gateway.networking.k8s.io", or "" for core',
    ...options,
  });
}

export function kindName(options: { readonly default?: string } = {}) {
  return Type.String({
    minLength: 1,
    maxLength: 63,
    pattern: '^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$',
    form: 'a kind such as "Service"',
    ...options,
  });
}

export function portNumber() {
  return Type.Integer({ minimum: 1, maximum: 65535 });
}

/** GEP-2257. */
export function duration(options: { readonly default?: string; readonly maxLength?: number } = {}) {
  return Type.String({
    pattern: '^([0-9]{1,5}(h|m|s|ms)){1,4}$',
    form: 'a duration such as "500ms", "10s" or "1h30m"',
    ...options,
  });
}

export function headerName() {
  return Type.String({
    minLength: 1,
    maxLength: 256,
    pattern: TOKEN,
    form: 'an HTTP header name such as "X-Tenant"',
  });
}

export function headerValue(options: { readonly absent?: string } = {}) {
  return Type.String({
    minLength: 1,
    maxLength: 4096,
    pattern: '^[!-~]+([\\t ][!-~]+)*$',
    apiPattern: '^[!-~]+([\\t ]?[!-~]+)*$',
    form: 'visible ASCII, words separated by one space or tab',
    ...options,
  });
}

/** A list that is replaced as a whole. */
export function atomicList<T extends TSchema>(items: T, options: ListOptions = {}) {
  return Type.Array(items, { 'x-kubernetes-list-type': 'atomic', ...options });
}

/** A list whose elements are identified by some of their fields. */
export function mapList<T extends TSchema>(items: T, keys: readonly string[], options: ListOptions = {}) {
  return Type.Array(items, {
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': [...keys],
    ...options,
  });
}

/** A list without repetitions. */
export function setList<T extends TSchema>(items: T, options: ListOptions = {}) {
  return Type.Array(items, { 'x-kubernetes-list-type': 'set', ...options });
}

export interface ListOptions {
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly default?: readonly unknown[];
  readonly absent?: readonly unknown[];
  readonly requiredSince?: 'v1';
  readonly description?: string;
  readonly 'x-kubernetes-validations'?: readonly Validation[];
}

/** A CEL rule of our own CRDs. */
export interface Validation {
  readonly rule: string;
  readonly message: string;
}

export interface MapOptions {
  readonly maxProperties?: number;
  readonly description?: string;
  readonly keepKeys?: readonly string[];
  /** Selects further keys, whose entries are dropped without an error unless they are text. */
  readonly keepsText?: (key: string) => boolean;
  readonly 'x-kubernetes-validations'?: readonly Validation[];
}

/** A map with any keys. */
export function mapOf<T extends TSchema>(values: T, options: MapOptions = {}) {
  // Keys that TypeBox's pattern for any text misses (it stops at line breaks) must not pass unchecked.
  return Type.Record(Type.String(), values, { ...options, additionalProperties: false });
}

export function textMap(options: MapOptions = {}) {
  return mapOf(Type.String(), options);
}

export function labelValue() {
  return Type.String({
    minLength: 0,
    maxLength: 63,
    pattern: '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$',
    form: 'a label value such as "blue": letters, digits, "-", "_" and "."',
  });
}

/**
 * Only this project's annotations. Otherwise another controller's heartbeat annotation would count as a
 * change.
 */
const KEPT_ANNOTATIONS = ['trickstercache.org/'];

/** An access annotation that is misspelled or on the wrong kind. Its value must not make the object invalid. */
function isMistakenAnnotation(key: string): boolean {
  return key.startsWith('nginx.ingress.kubernetes.io/') || resemblesRequiredPolicies(key);
}

const metadataOf = (annotations: readonly string[]) => ({
  name: subdomain(),
  uid: Type.Optional(Type.String()),
  generation: Type.Optional(Type.Integer()),
  creationTimestamp: Type.Optional(Type.String()),
  deletionTimestamp: Type.Optional(Type.String()),
  labels: Type.Optional(mapOf(labelValue())),
  annotations: Type.Optional(textMap({ keepKeys: annotations, keepsText: isMistakenAnnotation })),
});

/** What is not kept of an object, and what more of its annotations is. */
interface Kept {
  readonly unread?: readonly string[];
  readonly keepAnnotations?: readonly string[];
}

export const KEPT_OF_ROUTES: Kept = { keepAnnotations: [...KEPT_ANNOTATIONS, ...KONG_ROUTE_ANNOTATIONS] };

/** The resource version changes with each status write, so it is no part of what was read. */
const unreadMetadata = {
  unread: [
    'resourceVersion',
    'managedFields',
    'ownerReferences',
    'finalizers',
    'generateName',
    'selfLink',
    'deletionGracePeriodSeconds',
  ],
};

/** An object of a namespace. `properties` are what it has besides apiVersion, kind and metadata. */
export function namespaced<K extends string, P extends TProperties>(
  kind: K,
  apiVersion: string,
  properties: P,
  { unread = ['status'], keepAnnotations = KEPT_ANNOTATIONS }: Kept = {},
) {
  return Type.Object(
    {
      // Elements of a list of the API server have neither.
      apiVersion: Type.String({ default: apiVersion }),
      kind: Type.Literal(kind, { default: kind }),
      metadata: Type.Object({ ...metadataOf(keepAnnotations), namespace: namespaceName() }, unreadMetadata),
      ...properties,
    },
    { unread },
  );
}

/** An object of the cluster. */
export function clusterScoped<K extends string, P extends TProperties>(
  kind: K,
  apiVersion: string,
  properties: P,
  { unread = ['status'], keepAnnotations = KEPT_ANNOTATIONS }: Kept = {},
) {
  return Type.Object(
    {
      apiVersion: Type.String({ default: apiVersion }),
      kind: Type.Literal(kind, { default: kind }),
      metadata: Type.Object(metadataOf(keepAnnotations), unreadMetadata),
      ...properties,
    },
    { unread },
  );
}
