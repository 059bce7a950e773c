import { Type } from '@sinclair/typebox';

/** Of a text that is sent as it is. */
export const contentType = Type.Optional(
  Type.String({
    maxLength: 256,
    pattern: '^[!-~]+/[!-~]+( [!-~]+)*$',
    form: 'a media type such as "text/html; charset=utf-8"',
    description: 'The Content-Type of the body. Defaults to text/plain; charset=utf-8.',
  }),
);

/** The default of {@link contentType}. */
export const PLAIN_TEXT = 'text/plain; charset=utf-8';
