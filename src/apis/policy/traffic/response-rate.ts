import { Type } from '@sinclair/typebox';

import { size } from '../cache-policy-parts.js';

/** How fast responses are. */
export const responseRate = Type.Optional(
  Type.Object(
    {
      maxPerSecond: Type.Optional(size('The maximum body bytes per second, at least 1Ki.'), false),
      after: size('The number of bytes sent before throttling starts. Defaults to 0.'),
    },
    { description: 'Limits the bandwidth of each response.' },
  ),
);
