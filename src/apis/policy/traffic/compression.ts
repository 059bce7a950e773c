import { Type } from '@sinclair/typebox';

import { atomicList, oneOf } from '../../schema.js';
import { size } from '../cache-policy-parts.js';

/** Which responses are compressed. */
export const compression = Type.Optional(
  Type.Object(
    {
      codings: Type.Optional(
        atomicList(oneOf(['zstd', 'br', 'gzip']), {
          maxItems: 3,
          description: 'The best first; zstd, br and gzip when omitted. Empty: nothing is compressed.',
        }),
      ),
      contentTypes: Type.Optional(
        atomicList(Type.String({ minLength: 1, maxLength: 128 }), {
          maxItems: 128,
          description:
            'Media types without parameters, or * for all; those of pages, scripts, styles, JSON, XML and SVG when omitted.',
        }),
      ),
      minSize: size('Bodies that are known to be shorter stay as they are; 256 bytes when omitted.'),
    },
    { description: 'Compresses responses for clients that take it.' },
  ),
);
