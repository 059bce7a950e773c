import { Type } from '@sinclair/typebox';

import { flag } from './authentication/fields.js';

/** How filters of the type RequestRedirect write their Location. */
export const redirects = Type.Optional(
  Type.Object(
    {
      relative: flag('Whether one that changes nothing but the path names no host; false when omitted.'),
      keepTrailingSlash: flag(
        'Whether one that changes neither host nor path keeps a slash at its end; true when omitted.',
      ),
    },
    { description: 'How filters of the type RequestRedirect write their Location.' },
  ),
);
