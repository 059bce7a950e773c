import { Type } from '@sinclair/typebox';

import { atomicList, headerName } from '../../control-plane/apis/schema.js';
import { inMode, isDetecting } from '../../shared/ir/denials.js';
import { defineControl, policyField } from '../control-definition.js';
import { enforcementMode } from '../schema-parts.js';
import type { HeaderAcl } from './config.js';

const policySchema = Type.Optional(
  atomicList(
    Type.Object({
      name: { ...headerName(), description: 'The name of the request header.' },
      patterns: atomicList(Type.String({ minLength: 1, maxLength: 1024 }), {
        minItems: 1,
        maxItems: 1024,
        description: 'RE2 regular expressions that must match the whole header value.',
      }),
      mode: enforcementMode(),
    }),
    { minItems: 1, maxItems: 16, description: 'Requests with a matching header get 403.' },
  ),
);

/** Denies requests by their headers. */
export const headerAcl = defineControl({
  stage: 'access',
  types: {
    'header-acl': {
      title: 'header ACL',
      role: 'check',
      affectsCache: false,
      protects: (acl) => !isDetecting(acl),
      weakens: (before, after) =>
        before.deny.some(({ name, patterns }) =>
          patterns.some(
            (pattern) => !after.deny.some((other) => other.name === name && other.patterns.includes(pattern)),
          ),
        ),
    },
  },
  policy: policyField({
    field: 'denyHeaders',
    schema: policySchema,
    publicFields: ['denyHeaders.name', 'denyHeaders.mode'],
    patterns: (headers) =>
      headers.flatMap(({ patterns }, index) =>
        patterns.map((pattern, at) => [`spec.denyHeaders[${index}].patterns[${at}]`, pattern] as const),
      ),
    detectMode: { skippedEntry: { name: '', patterns: [], mode: 'detect' } },
    build: (headers, { id }) =>
      (['block', 'detect'] as const).flatMap((wanted) => {
        const deny = headers
          .filter(({ mode = 'block', patterns }) => mode === wanted && patterns.length > 0)
          .map(({ name, patterns }) => ({ name, patterns }));
        const acl: HeaderAcl = { key: `header-acl/${id}`, type: 'header-acl', deny };
        return deny.length > 0 ? [inMode(wanted, acl)] : [];
      }),
  }),
});
