import { Type } from '@sinclair/typebox';

import { atomicList } from '../../schema.js';

/** Rewrites requests that passed access control. */
export const requestRewriter = Type.Optional(
  atomicList(atomicList(Type.String({ maxLength: 4096 }), { minItems: 2, maxItems: 5 }), {
    minItems: 1,
    maxItems: 64,
    description:
      'Rewrite instructions, applied in order after access control, such as [path, replace, /old/, /new/]. The syntax is that of request_rewriters in the configuration file.',
  }),
);
