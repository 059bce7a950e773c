import { Type } from '@sinclair/typebox';

import { atomicList, objectName } from '../../control-plane/apis/schema.js';
import { defineControl, resolvedField } from '../control-definition.js';

const policySchema = Type.Optional(
  atomicList(Type.Object({ name: objectName() }), {
    minItems: 1,
    maxItems: 8,
    description:
      'TricksterFilters in the same namespace, which run in this order after access control. They require filters: true on the class.',
  }),
);

/** Runs TricksterFilters. A rule can also name one in an ExtensionRef filter. */
export const filter = defineControl({
  stage: 'filter',
  // A filter may deny requests, and its code does not tell whether it does.
  types: {
    filter: {
      title: 'filter',
      role: 'guard',
      affectsCache: true,
      cacheKeyFields: ['revision'],
      nameOf: ({ key }) => key.replace('filter/', 'TricksterFilter '),
      protects: ({ hooks }) => hooks.includes('onRequest'),
    },
  },
  policy: resolvedField({
    field: 'filters',
    schema: policySchema,
    publicFields: [],
    resolve: (refs, references) =>
      refs.map(({ name }, index) => references.filter(name, `spec.filters[${index}]`)),
    build: (filters, { keepsPath }) => (keepsPath ? [] : filters),
  }),
});
