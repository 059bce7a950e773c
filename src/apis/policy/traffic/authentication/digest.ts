import { Type } from '@sinclair/typebox';

import { objectName } from '../../../schema.js';

/** Digest authentication. */
export const digest = Type.Optional(
  Type.Object(
    {
      usersFrom: Type.Object(
        { name: objectName() },
        { description: 'A Secret in the same namespace with an htdigest file under the key auth.' },
      ),
      realm: Type.String({
        maxLength: 256,
        pattern: '^[ -~]+$',
        form: 'an ASCII string',
        description: 'The realm that the htdigest entries were created for.',
      }),
    },
    { description: 'Digest authentication with MD5 (RFC 7616), for clients that support nothing else.' },
  ),
);
