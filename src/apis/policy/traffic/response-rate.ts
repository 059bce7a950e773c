import { Type } from '@sinclair/typebox';

import { size } from '../cache-policy-parts.js';

/** How fast responses are. */
export const responseRate = Type.Optional(
  Type.Object(
    {
      maxPerSecond: Type.Optional(size('Bytes of the body in a second, at least 1Ki.'), false),
      after: size('The first bytes that are not held back; none when omitted.'),
    },
    { description: 'How fast each response may be.' },
  ),
);
