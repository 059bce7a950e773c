import { Type } from '@sinclair/typebox';

import { atomicList } from '../../schema.js';

/** What becomes of requests that were let in. */
export const requestRewriter = Type.Optional(
  atomicList(atomicList(Type.String({ maxLength: 4096 }), { minItems: 2, maxItems: 5 }), {
    minItems: 1,
    maxItems: 64,
    description:
      'Changes of requests that were let in, one after the other, such as [path, replace, /old/, /new/], in the words of request_rewriters of the configuration file.',
  }),
);
