import { Type } from '@sinclair/typebox';

import { size } from '../cache-policy-parts.js';

/** What bodies of requests may be. */
export const requestBody = Type.Optional(
  Type.Object(
    { maxSize: size("Requests with a larger body get 413. The listener's limit also applies.") },
    { description: 'Limits the size of request bodies.' },
  ),
);
