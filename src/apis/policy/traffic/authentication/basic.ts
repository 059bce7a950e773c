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
            'A Secret in the same namespace, with an htpasswd file under the key auth or one key per user with the password hash.',
        },
      ),
      realm: text('The realm that browsers show in the password prompt. Defaults to "Restricted".', 256),
      userHeader: header('The request header that passes the username to the backend.'),
      forwardCredentials: flag(
        'Whether the Authorization header is forwarded to the backend. Defaults to false.',
      ),
    },
    { description: 'Basic authentication with a username and password (RFC 7617).' },
  ),
);
