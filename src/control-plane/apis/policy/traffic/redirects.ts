import { Type } from '@sinclair/typebox';

import { flag } from '../../../../controls/schema-parts.js';

/** How filters of the type RequestRedirect write their Location. */
export const redirects = Type.Optional(
  Type.Object(
    {
      relative: flag('Omits the host from Location if only the path changes. Defaults to false.'),
      keepTrailingSlash: flag(
        'Keeps a trailing slash if neither the host nor the path changes. Defaults to true.',
      ),
    },
    { description: 'How RequestRedirect filters build the Location header.' },
  ),
);
