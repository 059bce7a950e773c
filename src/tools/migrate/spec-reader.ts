/**
 * Reads the spec of a foreign object and records which fields were read. Every other field is reported, including those
 * of future versions, so a converter cannot lose a setting by not knowing it.
 */

import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import { isRecord } from '../../shared/util/is-record.js';
import {
  compact,
  type Conversion,
  describe,
  type Fields,
  policyProblemOf,
  problemOf,
  type SourceObject,
} from './conversion.js';

export class SpecReader {
  readonly source: SourceObject;
  readonly conversion: Conversion;
  readonly #fields: Fields;
  readonly #path: string;
  readonly #read = new Set<string>();
  readonly #children: SpecReader[] = [];
  /** Whether these fields restrict access, so that losing one closes the target. */
  #isGuard = true;

  private constructor(source: SourceObject, conversion: Conversion, fields: Fields, path: string) {
    this.source = source;
    this.conversion = conversion;
    this.#fields = fields;
    this.#path = path;
  }

  /** Runs a converter, and then reports the fields that it did not read. */
  static read<T>(
    source: SourceObject,
    conversion: Conversion,
    convert: (spec: SpecReader) => T,
    path = 'spec',
  ): T {
    const spec = new SpecReader(source, conversion, source.spec, path);
    conversion.workspace.used.add(describe(source));
    const result = convert(spec);
    spec.#reportUnread();
    return result;
  }

  /** Declares whether these fields, and those read below them from now on, restrict access. By default they do. */
  restricts(isGuard: boolean): this {
    this.#isGuard = isGuard;
    return this;
  }

  has(key: string): boolean {
    return (this.#fields[key] ?? undefined) !== undefined;
  }

  /** Marks fields whose loss makes no difference to requests. */
  skip(...keys: readonly string[]): void {
    for (const key of keys) this.#read.add(key);
  }

  skipAll(): void {
    this.skip(...Object.keys(this.#fields));
  }

  text(key: string): string | undefined {
    return this.#typed(key, 'a string', (value) => typeof value === 'string');
  }

  number(key: string): number | undefined {
    return this.#typed(key, 'a number', (value) => typeof value === 'number');
  }

  flag(key: string): boolean {
    return this.#typed(key, 'true or false', (value) => typeof value === 'boolean') ?? false;
  }

  /** Reads a Kubernetes IntOrString or Quantity. */
  scalar(key: string): string | undefined {
    const value = this.#typed(key, 'a string or a number', isScalar);
    return value === undefined ? undefined : String(value);
  }

  texts(key: string): readonly string[] {
    const isList = (value: unknown): value is readonly (string | number)[] =>
      Array.isArray(value) && value.every(isScalar);
    return this.#typed(key, 'a list of strings', isList)?.map(String) ?? [];
  }

  entries(key: string): readonly (readonly [name: string, value: string])[] {
    const isMap = (value: unknown): value is Readonly<Record<string, string | number>> =>
      isRecord(value) && Object.values(value).every(isScalar);
    return Object.entries(this.#typed(key, 'a map of strings', isMap) ?? {}).map(([name, value]) => [
      name,
      String(value),
    ]);
  }

  child(key: string): SpecReader | undefined {
    const fields = this.#typed(key, 'an object', isRecord);
    return fields && this.#adopt(fields, key);
  }

  /** Like `child`, for an object whose absence means the same as an empty one. */
  section(key: string): SpecReader {
    return this.child(key) ?? this.#adopt({}, key);
  }

  children(key: string): readonly SpecReader[] {
    const isList = (value: unknown): value is readonly Fields[] =>
      Array.isArray(value) && value.every(isRecord);
    return (this.#typed(key, 'a list of objects', isList) ?? []).map((fields, index) =>
      this.#adopt(fields, `${key}[${index}]`),
    );
  }

  /** Reports that requests are served with a difference. `key` is empty for the whole object. */
  differs(key: string, message: string): void {
    this.conversion.workspace.report(this.source, `${this.#pathOf(key)} ${message}`);
  }

  /** Reports those of the fields that are set as lost without closing anything. */
  drop(...keys: readonly string[]): void {
    this.skip(...keys);
    for (const key of keys)
      if (this.has(key) && this.#fields[key] !== false) this.differs(key, 'is not converted');
  }

  /** Reports a field that cannot be converted. If it restricts access, its target is closed. */
  reject(key: string, message: string): void {
    if (key === '') this.skipAll();
    else this.skip(key);
    if (this.#isGuard) this.conversion.close(this.source, `${this.#pathOf(key)} ${message}`);
    else this.differs(key, message);
  }

  /** Adds fields of a TricksterTrafficPolicy, if they are valid there. */
  addPolicy(spec: Fields): void {
    const problem = policyProblemOf(spec);
    if (problem === undefined) this.conversion.addPolicy(compact(spec));
    else this.reject('', `is not converted, because in a TricksterTrafficPolicy ${problem}`);
  }

  /** Adds a filter to the rule, if it is valid there. */
  addFilter(filter: Fields): void {
    const { routeKind } = this.conversion.target;
    const kind = routeKind === 'GRPCRoute' ? routeKind : 'HTTPRoute';
    const problem = problemOf(kind, `${GATEWAY_GROUP}/v1`, { rules: [{ filters: [filter] }] });
    if (problem === undefined) this.conversion.addFilter(compact(filter));
    else this.reject('', `is not converted, because in a ${kind} ${problem}`);
  }

  /** A policy can only use the Secrets and ConfigMaps of its own namespace. Returns the name to use there. */
  localName(
    kind: string,
    name: string | undefined,
    namespace = this.source.metadata.namespace,
    targetNamespace = this.conversion.target.namespace,
  ): string | undefined {
    const { workspace } = this.conversion;
    if (name !== undefined) this.conversion.require(this.source, kind, { namespace, name });
    if (name === undefined || namespace === targetNamespace) return name;
    const copy = `${namespace}-${name}`;
    const message = `${kind} ${namespace}/${name} is in another namespace than the converted policy: copy it to ${targetNamespace}/${copy}`;
    workspace.reportClosed(this.source, message);
    return copy;
  }

  #typed<T>(key: string, expected: string, isExpected: (value: unknown) => value is T): T | undefined {
    this.#read.add(key);
    const value = this.#fields[key] ?? undefined;
    if (value === undefined || isExpected(value)) return value;
    this.reject(key, `must be ${expected}`);
    return undefined;
  }

  #adopt(fields: Fields, key: string): SpecReader {
    const child = new SpecReader(this.source, this.conversion, fields, this.#pathOf(key)).restricts(
      this.#isGuard,
    );
    this.#children.push(child);
    return child;
  }

  #pathOf(key: string): string {
    return key === '' ? this.#path : `${this.#path}.${key}`;
  }

  #reportUnread(): void {
    // The API server fills in `false` for many switches, and none of them does anything while it is off.
    for (const key of Object.keys(this.#fields))
      if (!this.#read.has(key) && this.has(key) && this.#fields[key] !== false)
        this.reject(key, 'is not converted');
    for (const child of this.#children) child.#reportUnread();
  }
}

function isScalar(value: unknown): value is string | number {
  return typeof value === 'string' || typeof value === 'number';
}
