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
            form: 'an error status such as "404", a class such as "5xx", or "unavailable"',
          }),
          {
            minItems: 1,
            maxItems: 64,
            description:
              'Status codes such as "404". "4xx" and "5xx" cover codes without their own page. "unavailable" matches a backend that is missing or has no endpoints.',
          },
        ),
        body: Type.Optional(
          Type.String({
            maxLength: 65_536,
            description: 'The page, sent verbatim.',
          }),
        ),
        bodyFrom: Type.Optional(
          Type.Object(
            { name: objectName(), key: Type.String({ minLength: 1, maxLength: 253 }) },
            { description: 'Reads the page from a ConfigMap in the same namespace.' },
          ),
        ),
        backendRef: Type.Optional(
          Type.Object(BackendObjectReferenceSchema.properties, {
            description:
              'A Service that provides the page and its status; it receives the original status in X-Code. body is the fallback. A Service in another namespace needs a ReferenceGrant from TricksterTrafficPolicy.',
          }),
        ),
        setHeaders: Type.Optional(
          mapOf(headerValue(), {
            maxProperties: 16,
            description: 'Additional headers to send to the Service.',
          }),
        ),
        contentType,
        replaceBackends: Type.Optional(
          Type.Boolean({
            description:
              "Whether backend errors are replaced too. By default, only the gateway's own errors are.",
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
            message: 'setHeaders requires backendRef',
          },
        ],
      },
    ),
    {
      minItems: 1,
      maxItems: 16,
      description: 'Custom error pages. For each status, the most specific policy wins.',
    },
  ),
);
