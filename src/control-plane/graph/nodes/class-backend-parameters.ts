import { BALANCING_METHODS } from '../../apis/policy/balancing.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import {
  type ClassBackendSettings,
  isRequestKey,
  LEAST_SESSION_MS,
} from '../policies/backends/backend-settings.js';
import { duration, oneOf, type Parameter } from './parameter-readers.js';

type BackendParameter = Parameter<ClassBackendSettings, { readonly healthChecks: ReadonlySet<string> }>;

/** The keys that configure the choice of a backend's endpoint. */
export const BACKEND_PARAMETERS: Readonly<Record<string, BackendParameter>> = {
  health_mode: {
    read: oneOf(['provider', 'probe'], (healthMode) => ({ healthMode })),
    meaning:
      '`provider` (default) relies on the readiness in EndpointSlices. `probe` (default with `healthcheck_name`) adds [active health checks](../guides/health-checks.md).',
  },
  healthcheck_name: {
    read: (text, { healthChecks }) =>
      healthChecks.has(text)
        ? { healthCheckName: text }
        : `"${text}" is not defined in healthchecks of the configuration file`,
    meaning: 'The health check to use. Defaults to the `healthcheck` section of the configuration file.',
  },
  load_balancing: {
    read: oneOf(BALANCING_METHODS, (balancing) => ({ balancing })),
    meaning:
      'The [load-balancing algorithm](../guides/load-balancing.md): `rr` (default), `p2c`, `lc`, `lt` or `hrw`.',
  },
  load_balancing_key: {
    read: (text) =>
      isRequestKey(text)
        ? { balancingKey: text }
        : `"${text}" is not client_ip, host, uri, header:NAME, cookie:NAME or query:NAME`,
    meaning:
      'The hash key for `hrw`: `client_ip` (default), `host`, `uri`, `header:NAME`, `cookie:NAME` or `query:NAME`.',
  },
  slow_start: {
    read: duration((slowStartMs) => ({ slowStartMs })),
    meaning: 'The time over which a new or recovered endpoint ramps up to its full share of requests.',
  },
  ejection_consecutive_errors: {
    read: number([1, 100], (consecutiveErrors) => ({ ejection: { consecutiveErrors } })),
    meaning:
      'Consecutive errors that [eject an endpoint](../guides/health-checks.md#eject-failing-endpoints). Any `ejection_` key enables ejection, and the others then have the policy defaults.',
  },
  ejection_slower_than: {
    read: duration((_ms, slowerThan) => ({ ejection: { slowerThan } })),
    meaning: 'Responses that take longer than this to start count as errors.',
  },
  ejection_base_time: {
    read: duration((_ms, baseTime) => ({ ejection: { baseTime } })),
    meaning: 'The duration of the first ejection.',
  },
  ejection_max_time: {
    read: duration((_ms, maxTime) => ({ ejection: { maxTime } })),
    meaning: 'The maximum duration of an ejection.',
  },
  ejection_max_percent: {
    read: number([0, 100], (maxPercent) => ({ ejection: { maxPercent } })),
    meaning: 'The maximum percentage of endpoints ejected at once.',
  },
  panic_threshold: {
    read: number([0, 100], (panicPercent) => ({ panicPercent })),
    meaning: 'If a lower percentage of endpoints is healthy, all endpoints receive requests.',
  },
  backend_proxy_protocol: {
    read: oneOf(['v1', 'v2'], (proxyProtocol) => ({ proxyProtocol })),
    meaning: 'Sends a PROXY protocol header to the backends of TCPRoutes and TLSRoutes.',
  },
  sticky: {
    read: oneOf(['none', 'cookie', 'header', 'table'], (sticky) => ({ sticky })),
    meaning:
      'The [sticky session](../guides/sticky-sessions.md) mode for routes without their own: `none` (default), `cookie`, `header` or `table`.',
  },
  sticky_key: {
    read: (stickyKey) => ({ stickyKey }),
    meaning: 'The cookie or header name, or the key of the table in the form of `load_balancing_key`.',
  },
  sticky_ttl: {
    read: session((stickyTtlMs) => ({ stickyTtlMs })),
    meaning: 'The maximum lifetime of a session.',
  },
  sticky_idle: {
    read: session((stickyIdleMs) => ({ stickyIdleMs })),
    meaning: 'The idle timeout of a session.',
  },
  sticky_secret: {
    read: (text) =>
      /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(text) ? {} : `"${text}" is not a valid Secret name`,
    meaning:
      "A Secret in the ConfigMap's namespace whose first value, at least 32 bytes, signs sessions. By default, the replicas generate a key. In `kubernetes.defaults`, use `sticky_secret_file` instead.",
  },
};

function number(
  [least, most]: readonly [number, number],
  set: (value: number) => ClassBackendSettings,
): BackendParameter['read'] {
  return (text) => {
    const value = /^\d{1,3}$/.test(text) ? Number(text) : NaN;
    return value >= least && value <= most
      ? set(value)
      : `"${text}" is not a whole number from ${least} to ${most}`;
  };
}

function session(set: (ms: number) => ClassBackendSettings): BackendParameter['read'] {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined || ms < LEAST_SESSION_MS
      ? `"${text}" is not a duration of at least 1s, such as 30m`
      : set(ms);
  };
}
