import { Type } from '@sinclair/typebox';

import { contentType } from './content-type.js';

/** A fixed response that allowed requests get instead of a backend's. */
export const answer = Type.Optional(
  Type.Object(
    {
      status: Type.Optional(
        Type.Integer({ minimum: 200, maximum: 599, description: 'The response status. Defaults to 200.' }),
      ),
      contentType,
      body: Type.Optional(
        Type.String({ maxLength: 65_536, description: 'The response body, sent verbatim.' }),
      ),
    },
    { description: 'A direct response, sent without contacting a backend. Access controls still apply.' },
  ),
);
