import { Type } from '@sinclair/typebox';

import { contentType, PLAIN_TEXT } from '../schema-parts.js';
import { defineControl, policyField } from '../control-definition.js';

const policySchema = Type.Optional(
  Type.Object(
    {
      status: Type.Optional(
        Type.Integer({ minimum: 200, maximum: 599, description: 'The response status. Defaults to 200.' }),
      ),
      contentType,
      body: Type.Optional(
        Type.String({ maxLength: 65_536, description: 'The response body, sent verbatim.' }),
      ),
    },
    { description: 'A direct response, sent without contacting a backend. Access controls still apply.' },
  ),
);

/** Sends a fixed response to allowed requests instead of a backend's. */
export const directResponse = defineControl({
  stage: 'dispatch',
  types: {
    'fixed-answer': {
      title: 'direct response',
      role: 'responder',
      affectsCache: true,
      protects: () => false,
    },
  },
  policy: policyField({
    field: 'answer',
    schema: policySchema,
    publicFields: ['answer.status'],
    build: ({ status = 200, contentType: type = PLAIN_TEXT, body = '' }, { id }) => [
      { key: `fixed-answer/${id}`, type: 'fixed-answer', status, contentType: type, body },
    ],
  }),
});
