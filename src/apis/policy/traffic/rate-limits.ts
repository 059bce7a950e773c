import { Type } from '@sinclair/typebox';

import { REQUEST_KEY_PATTERN, REQUEST_KEYS } from '../../../formats/http/request-key-name.js';
import { atomicList, duration } from '../../schema.js';
import { networks } from './networks.js';

const count = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 1_000_000_000, description }));

/** How much may be asked. */
export const rateLimits = Type.Optional(
  atomicList(
    Type.Object(
      {
        keys: Type.Optional(
          atomicList(
            Type.String({ maxLength: 256, pattern: REQUEST_KEY_PATTERN, form: `one of ${REQUEST_KEYS}` }),
            {
              maxItems: 8,
              description: `Requests that differ in one of these are counted apart: ${REQUEST_KEYS}. Omitted: client_ip; empty: all are counted together.`,
            },
          ),
        ),
        limit: count('Requests in each window.'),
        // The API server estimates what a rule costs by it.
        window: Type.Optional(duration({ maxLength: 32 })),
        connections: count('Requests in progress at a time, WebSockets included.'),
        exceptAddresses: networks(256, 'Addresses and CIDRs of clients that the limit is not for.'),
        status: Type.Optional(
          Type.Integer({
            minimum: 400,
            maximum: 599,
            description: 'What those beyond the limit are answered; 429 when omitted.',
          }),
        ),
      },
      {
        'x-kubernetes-validations': [
          { rule: 'has(self.limit) || has(self.connections)', message: 'must have a limit or connections' },
          {
            rule: "!has(self.window) || self.window.matches('[1-9][0-9]*(h|m|s)([0-9]|$)')",
            message: 'window must be at least 1s',
          },
        ],
      },
    ),
    {
      minItems: 1,
      maxItems: 8,
      description: 'How much may be asked; each of them holds.',
    },
  ),
);
