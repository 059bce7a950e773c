import { Type } from '@sinclair/typebox';

import { atomicList, headerName, mapOf, objectName, type Validation } from '../../../schema.js';

export const flag = (description: string) => Type.Optional(Type.Boolean({ description }));

export const text = (description: string, maxLength = 1024) =>
  Type.Optional(Type.String({ minLength: 1, maxLength, description }));

export const texts = (description: string, maxLength = 253) =>
  Type.Optional(atomicList(Type.String({ minLength: 1, maxLength }), { maxItems: 64, description }));

export const headerNames = (description: string) =>
  Type.Optional(atomicList(headerName(), { maxItems: 64, description }));

export const header = (description: string) => Type.Optional(Type.String({ ...headerName(), description }));

/** A map of names to headers. */
export const headersFor = (description: string) =>
  Type.Optional(mapOf(headerName(), { maxProperties: 64, description }));

/** A key of an object of the same namespace. */
export const keyOf = (description: string, key: string) =>
  Type.Optional(
    Type.Object(
      { name: objectName(), key: Type.String({ default: key, minLength: 1, maxLength: 253 }) },
      { description },
    ),
  );

/** Parts of a request in Trickster's words. */
export const requestPartList = (kinds: readonly string[], plain: readonly string[], description: string) =>
  atomicList(Type.String({ minLength: 1, maxLength: 256 }), {
    minItems: 1,
    maxItems: 16,
    description,
    'x-kubernetes-validations': [
      {
        rule: `self.all(p, p.matches('^(${[...plain, `(${kinds.join('|')}):[A-Za-z0-9!#$%&*+._~-]+`].join('|')})$'))`,
        message: `must be ${[...plain, ...kinds.map((kind) => `${kind}:<name>`)].join(', ')}`,
      },
    ],
  });

/** Exactly one of the fields is given. */
export function oneOfFields(fields: readonly string[]): Validation {
  return {
    rule: `[${fields.map((field) => `has(self.${field})`).join(', ')}].filter(given, given).size() == 1`,
    message: `exactly one of ${fields.join(', ')} is required`,
  };
}
