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
          description:
            'Content codings in order of preference. Defaults to zstd, br and gzip. An empty list disables compression.',
        }),
      ),
      contentTypes: Type.Optional(
        atomicList(Type.String({ minLength: 1, maxLength: 128 }), {
          maxItems: 128,
          description:
            'Media types to compress, without parameters, or * for all. Defaults to HTML, JavaScript, CSS, JSON, XML and SVG.',
        }),
      ),
      minSize: size('Bodies known to be smaller are not compressed. Defaults to 256 bytes.'),
    },
    { description: 'Compresses responses for clients that accept it.' },
  ),
);
