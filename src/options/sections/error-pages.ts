import { Type } from '@sinclair/typebox';

import { named, section, value } from '../fields.js';
import { readFlag, readName, readText } from '../readers.js';

/** A page as the configuration file has it; what its file holds is read by whoever follows it. */
export interface ErrorPageOptions {
  readonly body?: string;
  readonly file?: string;
  readonly contentType: string;
  readonly replacesBackends: boolean;
}

const errorPageSection = section(
  {
    body: Type.Optional(
      value(readText, { meaning: 'the page, sent as it is: there are no variables in it' }),
    ),
    file: Type.Optional(value(readName, { meaning: 'likewise, from a file, which is followed' })),
    content_type: value(readName, { default: 'text/plain; charset=utf-8', meaning: 'of the page' }),
    replace_backends: value(readFlag, {
      default: false,
      meaning: 'whether errors of backends are replaced too, not only those of the gateway',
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
    mustBe: 'an error such as 404, or 5xx for all of a kind',
    default: {}, // without it those of its keys are not filled in
  }),
  { named: 'name', isLive: true, default: {} },
);
