import { Type } from '@sinclair/typebox';

import { mapOf } from '../../schema.js';

/** What a FastCGI application is told besides the request. */
export const fastCgi = Type.Optional(
  Type.Object(
    {
      index: Type.Optional(
        Type.String({
          pattern: '^[A-Za-z0-9_][A-Za-z0-9._-]*$',
          form: 'the name of a file, such as "index.php"',
          maxLength: 255,
          description: 'Is added to SCRIPT_NAME where the path ends with a slash.',
        }),
      ),
      params: Type.Optional(
        mapOf(Type.String({ maxLength: 4096 }), {
          maxProperties: 64,
          description:
            'Further variables, in which ${NAME} is one of the request: SCRIPT_FILENAME: /var/www${SCRIPT_NAME}.',
        }),
      ),
    },
    { description: 'What an application is told besides the request, with protocol: fastcgi.' },
  ),
);
