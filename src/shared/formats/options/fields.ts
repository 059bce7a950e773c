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
  /** The default, as it would be written in the file. A key without a default is optional. */
  readonly default?: unknown;
  /** Describes the behavior without the key, if no default value expresses it. */
  readonly otherwise?: string;
  /** True if a change applies without a restart. */
  readonly isLive?: boolean;
}

const OPTION_VALUE = 'OptionValue';

/** The schema of a key that has a value, as opposed to a section. */
export interface ValueSchema<T = unknown> extends TSchema {
  [Kind]: typeof OPTION_VALUE;
  static: unknown;
  read: Reader<T>;
}

export function isValueSchema(schema: TSchema): schema is ValueSchema {
  return schema[Kind] === OPTION_VALUE;
}

TypeRegistry.Set<ValueSchema>(OPTION_VALUE, (schema, value) => 'value' in schema.read(value));

/** Defines a key with a single value. */
export function value<T>(read: Reader<T>, facts: FieldFacts): TTransform<ValueSchema<T>, T> {
  const schema: ValueSchema<T> = { ...facts, read, [Kind]: OPTION_VALUE, static: undefined, params: [] };
  return decoded(schema, (given) => {
    const reading = read(given);
    if ('problem' in reading) throw new Error(reading.problem); // Values are validated before they are decoded.
    return reading.value;
  });
}

export function list<S extends TSchema>(
  element: S,
  facts: FieldFacts & { readonly minItems?: number },
): TArray<S> {
  return Type.Array(element, facts);
}

/** Defines a key without a default. `otherwise` describes the behavior without the key. */
export const optional = <T>(read: Reader<T>, meaning: string, otherwise?: string) =>
  Type.Optional(value(read, { meaning, ...(otherwise !== undefined && { otherwise }) }));

export const optionalList = <T>(read: Reader<T>, meaning: string, otherwise?: string) =>
  Type.Optional(
    list(value(read, { meaning: '' }), { meaning, ...(otherwise !== undefined && { otherwise }) }),
  );

/** Defines a section that allows only these keys, and the function that decodes it. */
export function section<P extends TProperties, D>(
  properties: P,
  decode: (given: StaticDecode<TObject<P>>) => D,
  facts: { readonly default?: unknown } = { default: {} },
): TTransform<TObject<P>, D> {
  return decoded(Type.Object(properties, { ...facts, additionalProperties: false }), decode);
}

export interface NameFacts {
  /** The pattern that names must match. By default, any name is valid. */
  readonly pattern?: string;
  /** The placeholder for the name in the documentation: `caches.<name>`. */
  readonly named: string;
  /** Describes a valid name, for the error message about an invalid one. */
  readonly mustBe?: string;
  /** Valid names to suggest for a misspelled one. */
  readonly likely?: readonly string[];
  readonly default?: unknown;
  readonly meaning?: string;
  readonly otherwise?: string;
  /** True if changes to the entries apply without a restart. */
  readonly isLive?: boolean;
  /** The entries that need a restart despite `isLive`. */
  readonly fixed?: readonly string[];
}

/** Defines a map of sections or values, whose names the user chooses. */
export function named<S extends TSchema>(element: S, facts: NameFacts): TRecord<TString, S> {
  const { pattern = '^.*$', ...rest } = facts;
  return Type.Record(Type.String({ pattern }), element, { ...rest, additionalProperties: false });
}

/** Returns the schema of one member of a section or of a map. */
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
