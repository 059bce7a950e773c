/** The JSON schema of the configuration file. It accepts whatever the program does, and leaves the finer checks to it. */
import { type TSchema, TypeGuard } from '@sinclair/typebox';
import { parse } from 'yaml';

import { CLASS_PARAMETERS } from '../../src/control-plane/graph/nodes/class-parameters.js';
import { configuredNames } from '../../src/options/configured-names.js';
import { parseOptions } from '../../src/options/parse-options.js';
import { OptionsSchema } from '../../src/options/schema.js';
import { kubernetesSection } from '../../src/options/sections/kubernetes.js';
import { type FieldFacts, isValueSchema, memberOf, value } from '../../src/shared/formats/options/fields.js';
import type { Reader } from '../../src/shared/formats/options/readers.js';
import { closedObject, type JsonSchema, mapValues } from './json-schema.js';
import { valueForms } from './value-forms.js';

/** The schema with types, choices and defaults. A key without a value counts as absent, so `null` is valid everywhere. */
export function configurationSchema(schema: TSchema = OptionsSchema): JsonSchema {
  const { default: fallback } = schema as Partial<FieldFacts>;
  const hasDefault = fallback !== undefined && JSON.stringify(fallback) !== '{}';
  return { ...described(schema), ...(hasDefault && { default: fallback }), ...typeOf(schema) };
}

function typeOf(schema: TSchema): JsonSchema {
  if (isValueSchema(schema)) return { anyOf: valueForms(schema.read) };
  if (TypeGuard.IsArray(schema)) return { type: ['array', 'null'], items: configurationSchema(schema.items) };
  const keys = keysOf(schema);
  const type = ['object', 'null'];
  if (!keys) return { type, additionalProperties: configurationSchema(memberOf(schema, '')) };
  const names = mapValues(keys, () => ({}));
  return {
    type,
    properties: mapValues(keys, configurationSchema),
    // The program ignores even an unknown key if it has no value. Other unknown keys get the validator's usual message.
    if: { properties: names, additionalProperties: { type: 'null' } },
    else: closedObject(names),
  };
}

/** An editor cannot open the manual's relative links, so only their text stays. */
function described(schema: TSchema): JsonSchema {
  const { meaning = '' } = schema as Partial<FieldFacts>;
  return meaning === '' ? {} : { description: meaning.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1') };
}

/** Returns the keys of a section, or undefined for a value, a list, or a map whose names the user chooses. */
function keysOf(schema: TSchema): Readonly<Record<string, TSchema>> | undefined {
  if (schema === memberOf(kubernetesSection, 'defaults')) return classDefaults();
  return TypeGuard.IsObject(schema) ? schema.properties : undefined;
}

/** The keys of `kubernetes.defaults` are class parameters, which the program converts to text before it reads them. */
function classDefaults(): Readonly<Record<string, TSchema>> {
  const names = configuredNames(parseOptions('', 'the default configuration'));
  const parameters = mapValues(Object.fromEntries(CLASS_PARAMETERS), ({ read, meaning, default: text }) => {
    const reader: Reader<unknown> = (input) => {
      const result = read(String(input).trim(), names);
      return typeof result === 'string' ? { problem: result } : { value: result };
    };
    return value(Object.assign(reader, { convertsToText: true }, read), {
      meaning,
      default: text && (parse(text) as unknown),
    });
  });
  return { ...parameters, sticky_secret_file: value((input) => ({ value: String(input) }), { meaning: '' }) };
}
