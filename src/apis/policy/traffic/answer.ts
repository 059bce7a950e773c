import { Type } from '@sinclair/typebox';

import { contentType } from './content-type.js';

/** What everybody gets who is let in, instead of what a backend says. */
export const answer = Type.Optional(
  Type.Object(
    {
      status: Type.Optional(
        Type.Integer({ minimum: 200, maximum: 599, description: 'Of the answer; 200 when omitted.' }),
      ),
      contentType,
      body: Type.Optional(
        Type.String({ maxLength: 65_536, description: 'Sent as it is: there are no variables in it.' }),
      ),
    },
    { description: 'What everybody gets who is let in. No backend is asked.' },
  ),
);
