import { Type } from '@sinclair/typebox';

import { size } from '../cache-policy-parts.js';

/** What bodies of requests may be. */
export const requestBody = Type.Optional(
  Type.Object(
    { maxSize: size('Larger ones are answered 413. The limit of the listener holds as well.') },
    { description: 'How large bodies of requests may be.' },
  ),
);
