import { Type } from '@sinclair/typebox';

import { mapOf } from '../../schema.js';

/** The parameters passed to a FastCGI application in addition to the request. */
export const fastCgi = Type.Optional(
  Type.Object(
    {
      index: Type.Optional(
        Type.String({
          pattern: '^[A-Za-z0-9_][A-Za-z0-9._-]*$',
          form: 'a file name such as "index.php"',
          maxLength: 255,
          description: 'Appended to SCRIPT_NAME if the path ends with a slash.',
        }),
      ),
      params: Type.Optional(
        mapOf(Type.String({ maxLength: 4096 }), {
          maxProperties: 64,
          description:
            'Additional FastCGI variables. ${NAME} expands to a request variable, as in SCRIPT_FILENAME: /var/www${SCRIPT_NAME}.',
        }),
      ),
    },
    { description: 'Settings for protocol: fastcgi.' },
  ),
);
