/** The building blocks of the fields of a TricksterCachePolicy. */
import { Type } from '@sinclair/typebox';

import { atomicList, headerName, mapOf, oneOf } from '../schema.js';

/** Trickster's durations: also days, weeks and years, and fractions. */
const DURATION = {
  maxLength: 64,
  pattern: '^([0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h|d|w|y))+$',
  form: 'a duration with a unit such as "90s", "1h30m" or "7d"',
};

export const tricksterDuration = (description: string) =>
  Type.Optional(Type.String({ ...DURATION, description }));

export const name = (description: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength: 253, description }));

export const choice = <const T extends readonly string[]>(values: T, description: string) =>
  Type.Optional(oneOf(values, { description }));

export const flag = (description: string) => Type.Optional(Type.Boolean({ description }));

export const headerNames = (description: string) =>
  Type.Optional(atomicList(headerName(), { maxItems: 64, description }));

/** Names of anything that may be called anything. */
export const names = (description: string) =>
  Type.Optional(atomicList(Type.String({ minLength: 1, maxLength: 256 }), { maxItems: 64, description }));

export const headerOperations = (description: string) =>
  Type.Optional(
    mapOf(Type.String({ maxLength: 4096 }), {
      maxProperties: 64,
      description,
      'x-kubernetes-validations': [
        {
          rule: 'self.all(k, k.matches("^[A-Za-z0-9!#$%&\'*+.^_`|~-]+$") && k.size() <= 256)',
          message: 'keys must be header names, optionally prefixed with + to append or - to remove',
        },
      ],
    }),
  );

/** Status codes with a duration for each. */
export const statusDurations = (description: string) =>
  Type.Optional(
    mapOf(Type.String(DURATION), {
      maxProperties: 64,
      description,
      'x-kubernetes-validations': [
        {
          rule: 'self.all(k, k.matches("^[2-5][0-9][0-9]$"))',
          message: 'keys must be status codes from 200 to 599, in quotes',
        },
      ],
    }),
  );

export const size = (description: string) =>
  Type.Optional(
    Type.String({
      maxLength: 32,
      pattern: '^[0-9]+(\\.[0-9]+)?(k|K|M|G|Ki|Mi|Gi)?$',
      form: 'a size such as "512Ki" or "8Mi"',
      description,
    }),
  );
