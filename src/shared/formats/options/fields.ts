/**
 * The building blocks of the configuration file's sections. Each key is defined once, with its default,
 * description and reader. The documentation, validation and typed options all derive from that definition.
 */
import {
  Kind,
  type StaticDecode,
  type TArray,
  type TObject,
  type TProperties,
  type TRecord,
  type TSchema,
  type TString,
  type TTransform,
  Type,
  TypeGuard,
  TypeRegistry,
} from '@sinclair/typebox';

import type { Reader } from './readers.js';

/** The documentation of a key. */
export interface FieldFacts {
  readonly meaning: string;
  /** As it would stand in the file. A key without one may be left out. */
  readonly default?: unknown;
  /** What holds without the key, in words, where the default does not say it. */
  readonly otherwise?: string;
  /** A change takes effect while the process runs; else it waits for a restart. */
  readonly isLive?: boolean;
}

const OPTION_VALUE = 'OptionValue';

/** A key whose value is no section. */
export interface ValueSchema<T = unknown> extends TSchema {
  [Kind]: typeof OPTION_VALUE;
  static: unknown;
  read: Reader<T>;
}

export function isValueSchema(schema: TSchema): schema is ValueSchema {
  return schema[Kind] === OPTION_VALUE;
}

TypeRegistry.Set<ValueSchema>(OPTION_VALUE, (schema, value) => 'value' in schema.read(value));

/** A key with one value. */
export function value<T>(read: Reader<T>, facts: FieldFacts): TTransform<ValueSchema<T>, T> {
  const schema: ValueSchema<T> = { ...facts, read, [Kind]: OPTION_VALUE, static: undefined, params: [] };
  return decoded(schema, (given) => {
    const reading = read(given);
    if ('problem' in reading) throw new Error(reading.problem); // only what was checked is decoded
    return reading.value;
  });
}

export function list<S extends TSchema>(
  element: S,
  facts: FieldFacts & { readonly minItems?: number },
): TArray<S> {
  return Type.Array(element, facts);
}

/** A section with these keys and no others, and what the product makes of it. */
export function section<P extends TProperties, D>(
  properties: P,
  decode: (given: StaticDecode<TObject<P>>) => D,
  facts: { readonly default?: unknown } = { default: {} },
): TTransform<TObject<P>, D> {
  return decoded(Type.Object(properties, { ...facts, additionalProperties: false }), decode);
}

export interface NameFacts {
  /** How names look; absent: any will do. */
  readonly pattern?: string;
  /** What a name is, for the documentation: `caches.<name>`. */
  readonly named: string;
  /** Describes a valid name, for the error message about an invalid one. */
  readonly mustBe?: string;
  /** Names to compare a wrong one with. */
  readonly likely?: readonly string[];
  readonly default?: unknown;
  readonly meaning?: string;
  readonly otherwise?: string;
  /** Likewise, for everything below. */
  readonly isLive?: boolean;
  /** Names that wait for a restart nevertheless. */
  readonly fixed?: readonly string[];
}

/** Sections or values under names that the user chooses. */
export function named<S extends TSchema>(element: S, facts: NameFacts): TRecord<TString, S> {
  const { pattern = '^.*$', ...rest } = facts;
  return Type.Record(Type.String({ pattern }), element, { ...rest, additionalProperties: false });
}

/** The schema of a key of a section, or of what is under a name. */
export function memberOf(schema: TSchema, key: string): TSchema | undefined {
  if (TypeGuard.IsObject(schema)) {
    return Object.hasOwn(schema.properties, key) ? schema.properties[key] : undefined;
  }
  return TypeGuard.IsRecord(schema) ? Object.values(schema.patternProperties)[0] : undefined;
}

function decoded<S extends TSchema, D>(schema: S, decode: (given: StaticDecode<S>) => D): TTransform<S, D> {
  return Type.Transform(schema)
    .Decode(decode)
    .Encode(() => {
      throw new Error('options are never written');
    });
}
