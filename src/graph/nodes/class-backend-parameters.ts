import { BALANCING_METHODS } from '../../apis/policy/balancing.js';
import { parseDuration } from '../../util/text/duration.js';
import {
  type ClassBackendSettings,
  isRequestKey,
  LEAST_SESSION_MS,
} from '../policies/backends/backend-settings.js';

/** What a key sets, or what is wrong with its value. */
type Reader = (
  text: string,
  names: { readonly healthChecks: ReadonlySet<string> },
) => ClassBackendSettings | string;

interface BackendParameter {
  readonly read: Reader;
  readonly meaning: string;
}

/** Keys that say which endpoint of a backend answers. */
export const BACKEND_PARAMETERS: readonly (readonly [string, BackendParameter])[] = [
  [
    'health_mode',
    {
      read: oneOf(['provider', 'probe'], (healthMode) => ({ healthMode })),
      meaning:
        '`provider` (default) believes what EndpointSlices say of endpoints, `probe` (default with `healthcheck_name`) asks them as well ([backends](../guides/health-checks.md))',
    },
  ],
  [
    'healthcheck_name',
    {
      read: (text, { healthChecks }) =>
        healthChecks.has(text)
          ? { healthCheckName: text }
          : `"${text}" is not in healthchecks of the configuration file`,
      meaning: 'how endpoints are asked; `healthcheck` of the configuration file when nothing is named',
    },
  ],
  [
    'load_balancing',
    {
      read: oneOf(BALANCING_METHODS, (balancing) => ({ balancing })),
      meaning:
        'how an endpoint is chosen: `rr` (default) in turn, `p2c` the less busy one of two, `lc` the least busy, `lt` the fastest, `hrw` the same one for the same client',
    },
  ],
  [
    'load_balancing_key',
    {
      read: (text) =>
        isRequestKey(text)
          ? { balancingKey: text }
          : `"${text}" is not client_ip, host, uri, header:NAME, cookie:NAME or query:NAME`,
      meaning:
        'what `hrw` tells clients apart by: `client_ip` (default), `host`, `uri`, `header:NAME`, `cookie:NAME` or `query:NAME`',
    },
  ],
  [
    'slow_start',
    {
      read: duration((slowStartMs) => ({ slowStartMs })),
      meaning: 'time in which an endpoint that comes, or comes back, gets its full share',
    },
  ],
  [
    'ejection_consecutive_errors',
    {
      read: number([1, 100], (consecutiveErrors) => ({ ejection: { consecutiveErrors } })),
      meaning:
        'errors in a row after which an endpoint is out for a while ([backends](../guides/health-checks.md#eject-failing-endpoints)); each key that begins with `ejection_` turns this on, and the others then have the defaults of policies',
    },
  ],
  [
    'ejection_slower_than',
    {
      read: duration((_ms, slowerThan) => ({ ejection: { slowerThan } })),
      meaning: 'an answer that takes longer to begin is an error, too',
    },
  ],
  [
    'ejection_base_time',
    {
      read: duration((_ms, baseTime) => ({ ejection: { baseTime } })),
      meaning: 'how long an endpoint is out the first time',
    },
  ],
  [
    'ejection_max_time',
    { read: duration((_ms, maxTime) => ({ ejection: { maxTime } })), meaning: 'the longest time out' },
  ],
  [
    'ejection_max_percent',
    {
      read: number([0, 100], (maxPercent) => ({ ejection: { maxPercent } })),
      meaning: 'share of the endpoints that may be out at a time',
    },
  ],
  [
    'panic_threshold',
    {
      read: number([0, 100], (panicPercent) => ({ panicPercent })),
      meaning: 'with a smaller share of endpoints that are well, in percent, all get requests',
    },
  ],
  [
    'backend_proxy_protocol',
    {
      read: oneOf(['v1', 'v2'], (proxyProtocol) => ({ proxyProtocol })),
      meaning: 'connections of TCPRoutes and TLSRoutes to backends begin with a PROXY header',
    },
  ],
  [
    'sticky',
    {
      read: oneOf(['none', 'cookie', 'header', 'table'], (sticky) => ({ sticky })),
      meaning:
        'how a client is kept on one endpoint, where a route does not say it itself: `none` (default), `cookie`, `header` or `table`',
    },
  ],
  [
    'sticky_key',
    {
      read: (stickyKey) => ({ stickyKey }),
      meaning: 'name of the cookie or header, or what a table is keyed by, as `load_balancing_key`',
    },
  ],
  ['sticky_ttl', { read: session((stickyTtlMs) => ({ stickyTtlMs })), meaning: 'longest life of a session' }],
  [
    'sticky_idle',
    { read: session((stickyIdleMs) => ({ stickyIdleMs })), meaning: 'longest pause within a session' },
  ],
  [
    'sticky_secret',
    {
      read: (text) =>
        /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(text) ? {} : `"${text}" is no name of a Secret`,
      meaning:
        "a Secret in the ConfigMap's namespace whose first value, at least 32 bytes, signs sessions; without it all replicas have a key of their own making. Only for classes: `kubernetes.defaults` has `sticky_secret_file`",
    },
  ],
];

function oneOf<const V extends string>(
  values: readonly V[],
  set: (value: V) => ClassBackendSettings,
): Reader {
  return (text) => {
    const value = values.find((candidate) => candidate === text);
    return value === undefined ? `"${text}" is not one of ${values.join(', ')}` : set(value);
  };
}

function number(
  [least, most]: readonly [number, number],
  set: (value: number) => ClassBackendSettings,
): Reader {
  return (text) => {
    const value = /^\d{1,3}$/.test(text) ? Number(text) : NaN;
    return value >= least && value <= most
      ? set(value)
      : `"${text}" is not a whole number from ${String(least)} to ${String(most)}`;
  };
}

function duration(set: (ms: number, text: string) => ClassBackendSettings): Reader {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined ? `"${text}" is not a duration with a unit, such as 30s` : set(ms, text);
  };
}

function session(set: (ms: number) => ClassBackendSettings): Reader {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined || ms < LEAST_SESSION_MS
      ? `"${text}" is not a duration of at least 1s, such as 30m`
      : set(ms);
  };
}
