import { Type } from '@sinclair/typebox';

import { objectName } from '../../../schema.js';
import { flag, header, text } from './fields.js';

/** Users with passwords. */
export const basic = Type.Optional(
  Type.Object(
    {
      usersFrom: Type.Object(
        { name: objectName() },
        {
          description:
            'Secret of the same namespace: an htpasswd file under the key auth, or a key for each user with the hash of the password.',
        },
      ),
      realm: text('What browsers show when they ask for the password; "Restricted" when omitted.', 256),
      userHeader: header('Request header that tells the backend the name of the user.'),
      forwardCredentials: flag('Whether the backend gets the Authorization header; false when omitted.'),
    },
    { description: 'Name and password (RFC 7617).' },
  ),
);
