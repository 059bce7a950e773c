import { Type } from '@sinclair/typebox';

import { objectName } from '../../../schema.js';

/** Users who prove their passwords. */
export const digest = Type.Optional(
  Type.Object(
    {
      usersFrom: Type.Object(
        { name: objectName() },
        { description: 'Secret of the same namespace with an htdigest file under the key auth.' },
      ),
      realm: Type.String({
        maxLength: 256,
        pattern: '^[ -~]+$',
        form: 'a text in ASCII',
        description: 'The realm that the lines of the file were made for.',
      }),
    },
    { description: 'Digest authentication (RFC 7616) with MD5, for clients that know nothing else.' },
  ),
);
