import { Type } from '@sinclair/typebox';

import { keyOf, oneOfFields } from '../../../controls/schema-parts.js';
import { type Described, mapOf, namespaced, objectName } from '../schema.js';

export const MAX_FILTER_SOURCE_LENGTH = 65_536;
export const FILTER_SOURCE_FIELDS = ['source', 'sourceFrom'];

/** A TypeScript module that changes requests and responses. */
export const TricksterFilterSchema = namespaced('TricksterFilter', 'trickstercache.org/v1alpha1', {
  spec: Type.Object(
    {
      source: Type.Optional(
        Type.String({
          minLength: 1,
          maxLength: MAX_FILTER_SOURCE_LENGTH,
          description: 'A TypeScript module that exports onRequest, onBackendResponse or onResponse.',
        }),
      ),
      sourceFrom: keyOf('A key of a ConfigMap in the same namespace that holds the source.', 'filter.ts'),
      parameters: Type.Optional(
        mapOf(Type.String({ maxLength: 65_536 }), {
          maxProperties: 64,
          description: 'Values that the filter reads from the global object parameters.',
        }),
      ),
      secrets: Type.Optional(
        mapOf(Type.Object({ name: objectName(), key: Type.String({ minLength: 1, maxLength: 253 }) }), {
          maxProperties: 8,
          description:
            'Keys of Secrets in the same namespace. The filter reads their values from the global object secrets.',
        }),
      ),
    },
    {
      description: 'The source of the filter and its settings.',
      'x-kubernetes-validations': [oneOfFields(FILTER_SOURCE_FIELDS)],
    },
  ),
});
export type TricksterFilter = Described<typeof TricksterFilterSchema>;

export function secretsOfFilter({ spec }: TricksterFilter): readonly string[] {
  return Object.values(spec.secrets ?? {}).map(({ name }) => name);
}
