import { Type } from '@sinclair/typebox';

import { named, section, value } from '../../../formats/options/fields.js';
import { readFlag, readName, readText } from '../../../formats/options/readers.js';
import { BackendObjectReferenceSchema } from '../../gateway/references.js';
import { contentType, PLAIN_TEXT } from '../../policy/traffic/content-type.js';
import { atomicList, headerValue, mapOf, objectName } from '../../schema.js';
import { configSection, defineControl } from '../control-definition.js';

const policySchema = Type.Optional(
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

/** An error page as written in the configuration file. The file that it names is read by its watcher. */
interface ErrorPageOptions {
  readonly body?: string;
  readonly file?: string;
  readonly contentType: string;
  readonly replacesBackends: boolean;
}

const errorPageSection = section(
  {
    body: Type.Optional(value(readText, { meaning: 'The page, sent verbatim.' })),
    file: Type.Optional(value(readName, { meaning: 'A file with the page. Reloaded when it changes.' })),
    content_type: value(readName, {
      default: PLAIN_TEXT,
      meaning: 'The `Content-Type` of the page.',
    }),
    replace_backends: value(readFlag, {
      default: false,
      meaning: "Also replaces backend errors, not only the gateway's own.",
    }),
  },
  ({ body, file, content_type: type, replace_backends: replacesBackends }): ErrorPageOptions => ({
    ...(body !== undefined && { body }),
    ...(file !== undefined && { file }),
    contentType: type,
    replacesBackends,
  }),
);

const pagesByStatus = named(errorPageSection, {
  named: 'status',
  pattern: '^[45](\\d\\d|xx)$',
  mustBe: 'an error status such as 404, or a class such as 5xx',
  default: {}, // Without it, the defaults of its keys are not filled in.
});

/** Replaces error responses. The pages of a policy can come from a Service, so the translation builds those. */
export const errorPages = defineControl({
  stage: 'errors',
  policy: { field: 'errorPages', schema: policySchema },
  config: configSection({
    section: 'error_pages',
    entry: pagesByStatus,
    parameter: {
      name: 'error_pages_name',
      field: 'errorPagesName',
      meaning: 'The error pages for all routes of the class. Policies override them per status.',
    },
    files: (pages) => Object.values(pages).map(({ file }) => file),
    build: (pages, { key, readFile }) => ({
      key,
      type: 'error-pages',
      pages: Object.entries(pages).map(([status, { file, body = '', ...page }]) => ({
        ...page,
        statuses: [status],
        body: file === undefined ? body : readFile(file),
      })),
    }),
  }),
});
