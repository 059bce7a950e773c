import { Type } from '@sinclair/typebox';

import { BackendObjectReferenceSchema } from '../../gateway/references.js';
import { atomicList, headerValue, mapOf, objectName } from '../../schema.js';
import { contentType } from './content-type.js';

/** What clients see instead of errors. */
export const errorPages = Type.Optional(
  atomicList(
    Type.Object(
      {
        statuses: atomicList(
          Type.String({
            pattern: '^([45]([0-9]{2}|xx)|unavailable)$',
            form: 'an error such as "404", "5xx" for all of a kind, or "unavailable"',
          }),
          {
            minItems: 1,
            maxItems: 64,
            description:
              'Such as "404"; "4xx" and "5xx" are those without a page of their own. "unavailable": the backend has no endpoint, or is none.',
          },
        ),
        body: Type.Optional(
          Type.String({
            maxLength: 65_536,
            description: 'The page, sent as it is: there are no variables in it.',
          }),
        ),
        bodyFrom: Type.Optional(
          Type.Object(
            { name: objectName(), key: Type.String({ minLength: 1, maxLength: 253 }) },
            { description: 'Likewise, a key of a ConfigMap of the same namespace.' },
          ),
        ),
        backendRef: Type.Optional(
          Type.Object(BackendObjectReferenceSchema.properties, {
            description:
              'A Service that is asked for the page, with the status in X-Code. Its answer is sent as it is, with its status; the text is for when there is none. In another namespace it needs a ReferenceGrant for TricksterTrafficPolicies there.',
          }),
        ),
        setHeaders: Type.Optional(
          mapOf(headerValue(), {
            maxProperties: 16,
            description: 'Headers that the Service is told besides.',
          }),
        ),
        contentType,
        replaceBackends: Type.Optional(
          Type.Boolean({
            description: 'Whether errors of backends are replaced too, not only those of the gateway.',
          }),
        ),
      },
      {
        'x-kubernetes-validations': [
          {
            rule: '!has(self.body) || !has(self.bodyFrom)',
            message: 'must not have both body and bodyFrom',
          },
          {
            rule: 'has(self.body) || has(self.bodyFrom) || has(self.backendRef)',
            message: 'must have body, bodyFrom or backendRef',
          },
          {
            rule: '!has(self.setHeaders) || has(self.backendRef)',
            message: 'setHeaders are for a backendRef',
          },
        ],
      },
    ),
    {
      minItems: 1,
      maxItems: 16,
      description:
        'What clients see instead of errors. A policy for something smaller has the first say about each status.',
    },
  ),
);
