import { Type } from '@sinclair/typebox';

import { atomicList, oneOf } from '../../schema.js';

const RESPONSE_PARTS = ['location', 'cookieDomain', 'cookiePath'] as const;

/** What backends say of places that clients know by another name. */
export const responseRewriter = Type.Optional(
  atomicList(
    Type.Object({
      part: oneOf(RESPONSE_PARTS, {
        description:
          'Where redirects lead (location), or the Domain or Path of cookies. Of several changes of a part the first one that fits is made.',
      }),
      from: Type.String({
        minLength: 1,
        maxLength: 1024,
        pattern: '^[!-~]+$',
        form: 'without spaces',
        description: 'What it begins with; for cookieDomain the whole domain.',
      }),
      to: Type.String({
        maxLength: 1024,
        pattern: '^[!-:<-~]*$',
        form: 'without spaces and ";"',
        description: 'What stands there instead.',
      }),
    }),
    {
      minItems: 1,
      maxItems: 16,
      description: 'Changes of what backends say of places that clients know by another name.',
    },
  ),
);
