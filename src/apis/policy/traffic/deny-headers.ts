import { Type } from '@sinclair/typebox';

import { atomicList, headerName } from '../../schema.js';

/** Who is kept out by what the request says. */
export const denyHeaders = Type.Optional(
  atomicList(
    Type.Object({
      name: headerName(),
      patterns: atomicList(Type.String({ minLength: 1, maxLength: 1024 }), {
        minItems: 1,
        maxItems: 1024,
        description: 'Regular expressions (RE2) for the whole value.',
      }),
    }),
    { minItems: 1, maxItems: 16, description: 'Requests with such a header are answered 403.' },
  ),
);
