import { isIPv4, isIPv6 } from 'node:net';

import type { OpenApiSchema } from '../../hack/crds/open-api.js';
import { isRecord } from '../../src/shared/util/is-record.js';

const FORMATS: Readonly<Record<string, (text: string) => boolean>> = {
  'date-time': (text) => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(text),
  int32: (text) => Math.abs(Number(text)) < 2 ** 31,
  int64: (text) => Number.isSafeInteger(Number(text)),
  ipv4: isIPv4,
  ipv6: isIPv6,
};

/** Rules in CEL are not evaluated. The other keywords restrict nothing, or only the value's children. */
const UNCHECKED = /^(description|default|properties|items|x-kubernetes-(validations|list-type|map-type))$/;

const fits = (value: unknown, schema: OpenApiSchema): boolean => schemaViolations(value, schema).length === 0;

const CHECKS: Readonly<Record<string, (value: never, wanted: never) => boolean>> = {
  type: (value: unknown, type: string) =>
    type === (Array.isArray(value) ? 'array' : Number.isInteger(value) ? 'integer' : typeof value),
  enum: (value: unknown, values: unknown[]) => values.includes(value),
  format: (value: string, format: string) => FORMATS[format]?.(value) ?? false,
  pattern: (value: string, pattern: string) => new RegExp(pattern).test(value),
  minLength: (value: string, least: number) => value.length >= least,
  maxLength: (value: string, most: number) => value.length <= most,
  minItems: (value: unknown[], least: number) => value.length >= least,
  maxItems: (value: unknown[], most: number) => value.length <= most,
  minimum: (value: number, least: number) => value >= least,
  maximum: (value: number, most: number) => value <= most,
  required: (value: object, names: string[]) => names.every((name) => name in value),
  not: (value: unknown, schema: OpenApiSchema) => !fits(value, schema),
  anyOf: (value: unknown, schemas: OpenApiSchema[]) => schemas.some((one) => fits(value, one)),
  oneOf: (value: unknown, schemas: OpenApiSchema[]) => schemas.filter((one) => fits(value, one)).length === 1,
  'x-kubernetes-list-map-keys': (items: Record<string, unknown>[], keys: string[]) =>
    new Set(items.map((item) => JSON.stringify(keys.map((key) => item[key])))).size === items.length,
};

/** Why the API server would reject or prune a JSON value under the schema of a CRD. An unknown keyword counts as violated. */
export function schemaViolations(value: unknown, schema: OpenApiSchema, path = ''): readonly string[] {
  const own = Object.entries(schema)
    .filter(
      ([keyword, wanted]) => !UNCHECKED.test(keyword) && !CHECKS[keyword]?.(value as never, wanted as never),
    )
    .map(([keyword]) => `${path}: ${JSON.stringify(value)} violates ${keyword}`);
  if (Array.isArray(value))
    return own.concat(
      value.flatMap((item, i) => schemaViolations(item, schema.items ?? {}, `${path}[${i}]`)),
    );
  return own.concat(
    Object.entries(isRecord(value) ? value : {}).flatMap(([name, child]) => {
      const known = schema.properties?.[name];
      if (known) return schemaViolations(child, known, `${path}.${name}`);
      return schema.type === 'object' ? [`${path}.${name} is unknown`] : [];
    }),
  );
}
