import { Type } from '@sinclair/typebox';

import { isRequestKey, REQUEST_KEYS } from '../../formats/http/request-key-name.js';
import { RATE_LIMIT_DEFAULTS, type RateLimitInput } from '../../translation/controls/rate-limit.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readAddressRange, readDuration, readFlag, type Reader } from '../readers.js';

const readRequestKey: Reader<string> = (given) =>
  typeof given === 'string' && isRequestKey(given)
    ? { value: given }
    : { problem: `must be one of ${REQUEST_KEYS}` };

const readWindow: Reader<number> = (given) => {
  const reading = readDuration(given);
  return 'value' in reading && reading.value < 1_000 ? { problem: 'must be at least 1s' } : reading;
};

const count = (meaning: string) =>
  Type.Optional(value(integerWithin(1, 1_000_000_000), { otherwise: 'no limit', meaning }));

const rateLimiterSection = section(
  {
    keys: list(value(readRequestKey, { meaning: '' }), {
      default: [...RATE_LIMIT_DEFAULTS.keys],
      meaning:
        'Each combination of these values has its own counter: `client_ip` (the /64 for IPv6), `host`, `route`, `user`, `claim:NAME`, `header:NAME`, `cookie:NAME`, `query:NAME`. `[]` uses one counter.',
    }),
    limit: count('The maximum number of requests per window.'),
    window: value(readWindow, {
      default: RATE_LIMIT_DEFAULTS.window,
      meaning: 'The length of the sliding window.',
    }),
    algorithm: value(oneOf(['sliding_window']), {
      default: 'sliding_window',
      meaning: 'The algorithm. Only one is supported.',
    }),
    connections: count('The maximum number of concurrent requests, including WebSockets.'),
    except_addresses: Type.Optional(
      list(value(readAddressRange, { meaning: '' }), {
        meaning: 'Client IPs and CIDRs that are exempt from the limit.',
      }),
    ),
    status: value(integerWithin(400, 599), {
      default: RATE_LIMIT_DEFAULTS.status,
      meaning: 'The status for requests over the limit.',
    }),
    headers: value(readFlag, {
      default: RATE_LIMIT_DEFAULTS.headers,
      meaning: 'Reports the remaining quota in the `RateLimit` and `RateLimit-Policy` response headers.',
    }),
  },
  ({ except_addresses: exceptAddresses, ...given }): RateLimitInput => ({ ...given, exceptAddresses }),
);

export const rateLimitersSection = named(rateLimiterSection, { named: 'name', isLive: true, default: {} });
