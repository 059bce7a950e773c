import { Type } from '@sinclair/typebox';

import { REQUEST_KEY_PATTERN, REQUEST_KEYS } from '../../../formats/http/request-key-name.js';
import { atomicList, duration } from '../../schema.js';
import { networks } from './networks.js';

const count = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 1_000_000_000, description }));

/** Limits on the request rate and on concurrent requests. */
export const rateLimits = Type.Optional(
  atomicList(
    Type.Object(
      {
        keys: Type.Optional(
          atomicList(
            Type.String({ maxLength: 256, pattern: REQUEST_KEY_PATTERN, form: `one of ${REQUEST_KEYS}` }),
            {
              maxItems: 8,
              description: `Each combination of these values has its own counter: ${REQUEST_KEYS}. Defaults to client_ip; an empty list uses one counter.`,
            },
          ),
        ),
        limit: count('The maximum number of requests per window.'),
        // The API server estimates what a rule costs by it.
        window: Type.Optional({
          ...duration({ maxLength: 32 }),
          description: 'The length of the sliding window, at least 1s.',
        }),
        connections: count('The maximum number of concurrent requests, including WebSockets.'),
        exceptAddresses: networks(256, 'Client IPs and CIDRs that are exempt from the limit.'),
        status: Type.Optional(
          Type.Integer({
            minimum: 400,
            maximum: 599,
            description: 'The status for requests over the limit. Defaults to 429.',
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
      description: 'Rate and concurrency limits. All of them apply.',
    },
  ),
);
