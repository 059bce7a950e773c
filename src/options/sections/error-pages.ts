import { Type } from '@sinclair/typebox';

import { named, section, value } from '../fields.js';
import { readFlag, readName, readText } from '../readers.js';

/** An error page as written in the configuration file. The file that it names is read by its watcher. */
export interface ErrorPageOptions {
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
      default: 'text/plain; charset=utf-8',
      meaning: 'The `Content-Type` of the page.',
    }),
    replace_backends: value(readFlag, {
      default: false,
      meaning: "Also replaces backend errors, not only the gateway's own.",
    }),
  },
  ({ body, file, content_type: contentType, replace_backends: replacesBackends }): ErrorPageOptions => ({
    ...(body !== undefined && { body }),
    ...(file !== undefined && { file }),
    contentType,
    replacesBackends,
  }),
);

/** By status. */
export const errorPagesSection = named(
  named(errorPageSection, {
    named: 'status',
    pattern: '^[45](\\d\\d|xx)$',
    mustBe: 'an error status such as 404, or a class such as 5xx',
    default: {}, // without it those of its keys are not filled in
  }),
  { named: 'name', isLive: true, default: {} },
);
