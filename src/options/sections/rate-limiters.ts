import { Type } from '@sinclair/typebox';

import type { RateLimit } from '../../ir/access-control.js';
import { isRequestKey, REQUEST_KEYS } from '../../formats/http/request-key-name.js';
import { list, named, section, value } from '../fields.js';
import { integerWithin, oneOf, readAddressRange, readDuration, readFlag, type Reader } from '../readers.js';

export type RateLimiterOptions = Omit<RateLimit, 'key' | 'type' | 'name'>;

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
      default: ['client_ip'],
      meaning:
        'requests that differ in one of these are counted apart: `client_ip` (64 bits of IPv6), `host`, `route`, `header:NAME`, `cookie:NAME`, `query:NAME`; `[]` counts all together',
    }),
    limit: count('requests in each window'),
    window: value(readWindow, {
      default: '1m',
      meaning: 'it slides, so no two minutes are cheaper than others',
    }),
    algorithm: value(oneOf(['sliding_window']), { default: 'sliding_window', meaning: 'the only one' }),
    connections: count('requests in progress at a time, WebSockets included'),
    except_addresses: Type.Optional(
      list(value(readAddressRange, { meaning: '' }), {
        meaning: 'addresses and ranges of clients that the limit is not for',
      }),
    ),
    status: value(integerWithin(400, 599), { default: 429, meaning: 'what those beyond the limit get' }),
    headers: value(readFlag, {
      default: true,
      meaning: 'whether responses say what is left, in `RateLimit` and `RateLimit-Policy`',
    }),
  },
  (given): RateLimiterOptions => ({
    keys: given.keys,
    requests: given.limit ?? 0,
    windowMs: given.window,
    connections: given.connections ?? 0,
    ...(given.except_addresses && { exceptAddresses: given.except_addresses }),
    status: given.status,
    headers: given.headers,
  }),
);

export const rateLimitersSection = named(rateLimiterSection, { named: 'name', isLive: true, default: {} });
