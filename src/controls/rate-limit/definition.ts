import { Type } from '@sinclair/typebox';

import { REFILL_MS, type WithRefillInterval } from '../../control-plane/apis/ingress/refill-interval.js';
import { problemWhen } from '../../control-plane/apis/rules/rule.js';
import { atomicList, duration, oneOf as enumOf } from '../../control-plane/apis/schema.js';
import { itemPath } from '../../control-plane/apis/validation/field-problem.js';
import { list, optionalList, section, value } from '../../shared/formats/options/fields.js';
import {
  integerWithin,
  oneOf,
  readAddressRange,
  readDuration,
  type Reader,
  readFlag,
} from '../../shared/formats/options/readers.js';
import { inMode, isDetecting } from '../../shared/ir/denials.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { configSection, defineControl, policyField } from '../control-definition.js';
import { badNetworks, enforcementMode, errorStatus, networks } from '../schema-parts.js';
import type { RateLimit } from './config.js';

const TOKEN = "[A-Za-z0-9!#$%&'*+\\-.^_\\x60|~]+";

/** The schema pattern for the names of request keys. */
const REQUEST_KEY_PATTERN = `^(client_ip|host|route|user|claim:[!-~]+|(header|cookie|query):${TOKEN})$`;

/** The human-readable list of keys. */
const REQUEST_KEYS = 'client_ip, host, route, user, claim:NAME, header:NAME, cookie:NAME, query:NAME';

const REQUEST_KEY = new RegExp(REQUEST_KEY_PATTERN);

/** The settings of a rate limit, from a policy or from the configuration file. */
interface RateLimitInput extends WithRefillInterval {
  readonly count?: 'All' | 'Backend';
  readonly keys?: readonly string[];
  readonly limit?: number | undefined;
  /** A duration, or a number of ms. */
  readonly window?: string | number;
  readonly connections?: number | undefined;
  readonly exceptAddresses?: readonly string[] | undefined;
  readonly status?: number;
  readonly headers?: boolean;
}

const RATE_LIMIT_DEFAULTS = { keys: ['client_ip'], window: '1m', status: 429, headers: true } as const;

const COUNT_MEANING =
  'Which requests count: All, or with Backend only those that cause a backend request, so that cache hits are free.';
/** A background fetch outlives the request that has caused it. */
const NO_CONNECTIONS = 'cannot be combined with count: Backend; use a separate limit';

/** `name` is what clients see in `RateLimit`. */
function toRateLimit(key: string, name: string, input: RateLimitInput): RateLimit {
  const { keys, window, status, headers } = { ...RATE_LIMIT_DEFAULTS, ...input };
  const { limit: requests = 0, connections = 0, exceptAddresses, [REFILL_MS]: refillMs } = input;
  return {
    key,
    type: 'rate-limit',
    name,
    keys,
    requests,
    windowMs: typeof window === 'number' ? window : (parseDuration(window) ?? 60_000),
    ...(refillMs !== undefined && { refillMs }),
    ...(input.count === 'Backend' && { countsBackend: true }),
    connections,
    ...(exceptAddresses && { exceptAddresses }),
    status,
    headers,
  };
}

function markDuplicates(limits: readonly RateLimit[]): readonly RateLimit[] {
  const settings = limits.map((limit) => JSON.stringify({ ...limit, key: '', name: '' }));
  return limits.map((limit, index) => {
    const duplicate = settings.slice(0, index).filter((one) => one === settings[index]).length;
    return duplicate === 0 ? limit : { ...limit, duplicate };
  });
}

const count = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 1_000_000_000, description }));

const policySchema = Type.Optional(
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
        count: Type.Optional(
          enumOf(['All', 'Backend'], { description: `${COUNT_MEANING} Defaults to All.` }),
        ),
        connections: count('The maximum number of concurrent requests, including WebSockets.'),
        exceptAddresses: networks(256, 'Client IPs and CIDRs that are exempt from the limit.'),
        status: errorStatus('The status for requests over the limit. Defaults to 429.'),
        mode: enforcementMode(),
      },
      {
        'x-kubernetes-validations': [
          { rule: 'has(self.limit) || has(self.connections)', message: 'must have a limit or connections' },
          {
            rule: "!has(self.window) || self.window.matches('[1-9][0-9]*(h|m|s)([0-9]|$)')",
            message: 'window must be at least 1s',
          },
          {
            rule: "!has(self.count) || self.count != 'Backend' || !has(self.connections)",
            message: `connections ${NO_CONNECTIONS}`,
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

const readRequestKey: Reader<string> = (given) =>
  typeof given === 'string' && REQUEST_KEY.test(given)
    ? { value: given }
    : { problem: `must be one of ${REQUEST_KEYS}` };

const readWindow: Reader<number> = (given) => {
  const reading = readDuration(given);
  return 'value' in reading && reading.value < 1_000 ? { problem: 'must be at least 1s' } : reading;
};

const countOption = (meaning: string) =>
  Type.Optional(value(integerWithin(1, 1_000_000_000), { otherwise: 'no limit', meaning }));

const rateLimiterSection = section(
  {
    keys: list(value(readRequestKey, { meaning: '' }), {
      default: [...RATE_LIMIT_DEFAULTS.keys],
      meaning:
        'Each combination of these values has its own counter: `client_ip` (the /64 for IPv6), `host`, `route`, `user`, `claim:NAME`, `header:NAME`, `cookie:NAME`, `query:NAME`. `[]` uses one counter.',
    }),
    limit: countOption('The maximum number of requests per window.'),
    window: value(readWindow, {
      default: RATE_LIMIT_DEFAULTS.window,
      meaning: 'The length of the sliding window.',
    }),
    algorithm: value(oneOf(['sliding_window']), {
      default: 'sliding_window',
      meaning: 'The algorithm. Only one is supported.',
    }),
    count: value(oneOf(['all', 'backend']), { default: 'All', meaning: COUNT_MEANING }),
    connections: countOption('The maximum number of concurrent requests, including WebSockets.'),
    except_addresses: optionalList(readAddressRange, 'Client IPs and CIDRs that are exempt from the limit.'),
    status: value(integerWithin(400, 599), {
      default: RATE_LIMIT_DEFAULTS.status,
      meaning: 'The status for requests over the limit.',
    }),
    headers: value(readFlag, {
      default: RATE_LIMIT_DEFAULTS.headers,
      meaning: 'Reports the remaining quota in the `RateLimit` and `RateLimit-Policy` response headers.',
    }),
  },
  ({ except_addresses: exceptAddresses, ...given }): RateLimitInput => ({
    ...given,
    count: given.count === 'backend' ? 'Backend' : 'All',
    exceptAddresses,
  }),
);

/** Limits the request rate and the number of concurrent requests. */
export const rateLimit = defineControl({
  stage: 'access',
  types: {
    'rate-limit': {
      title: 'rate limit',
      role: 'limit',
      affectsCache: false,
      isSelfContained: () => true,
      protects: (limit) => !isDetecting(limit),
      // Another rate changes how much a client may send, not who may send. Rejected logins escape `count: Backend`.
      weakens: (before, after) =>
        (after.countsBackend === true && before.countsBackend !== true) ||
        (after.exceptAddresses ?? []).some((network) => before.exceptAddresses?.includes(network) !== true),
    },
  },
  policy: policyField({
    field: 'rateLimits',
    schema: policySchema,
    publicFields: [/^rateLimits\./],
    *problems(limits) {
      for (const [index, given] of limits.entries()) {
        const { limit, connections, window = '1m', exceptAddresses = [] } = given;
        const path = itemPath('spec.rateLimits', index);
        yield* problemWhen(
          limit === undefined && connections === undefined,
          path,
          'must have a limit or connections',
        );
        yield* problemWhen((parseDuration(window) ?? 0) < 1_000, `${path}.window`, 'must be at least 1s');
        yield* problemWhen(
          given.count === 'Backend' && connections !== undefined,
          `${path}.connections`,
          NO_CONNECTIONS,
        );
        yield* badNetworks(`${path}.exceptAddresses`, exceptAddresses);
      }
    },
    detectMode: { skippedEntry: { mode: 'detect' } },
    build: (limits, { id, name }) =>
      markDuplicates(
        limits.flatMap((limit, index) =>
          (limit.limit ?? limit.connections) === undefined
            ? []
            : inMode(limit.mode, toRateLimit(`rate-limit/${id}/${index}`, `${name}-${index}`, limit)),
        ),
      ),
  }),
  config: configSection({
    section: 'rate_limiters',
    entry: rateLimiterSection,
    parameter: {
      name: 'rate_limiter_name',
      field: 'rateLimiterName',
      meaning: 'The rate limiter, shared by all routes of the class.',
    },
    build: (entry, { key, name }) => {
      if (entry.count === 'Backend' && entry.connections !== undefined)
        throw new Error(`connections ${NO_CONNECTIONS}`);
      return toRateLimit(key, name, entry);
    },
  }),
});
