/** The keys of Trickster's configuration file that the gateway does not have, and what replaces them. */

const REMOVE = 'remove it, because';

/** Each row has a section (`*` matches any name), its keys separated by spaces, and the advice for them. */
const REPLACEMENTS: readonly (readonly [section: string, keys: string, advice: string])[] = [
  ['', 'backends', 'describe each backend with an HTTPRoute, a Service and a TricksterCachePolicy'],
  ['', 'frontend', 'put the ports into the listeners of a Gateway, and the limits into listeners.default'],
  ['', 'discovery', 'list the endpoints of a Service in EndpointSlices'],
  ['', 'main', `${REMOVE} the gateway reads one file and logs to standard output`],
  ['kubernetes', 'enabled', 'use --source to run without a cluster'],
  ['kubernetes.connection', 'qps burst timeout user_agent', `${REMOVE} the API client needs no tuning`],
  ['kubernetes.ingress', 'listener_names', 'use kubernetes.ingress.http_port and https_port'],
  ['kubernetes.defaults', 'healthcheck', 'move it to the top-level section healthcheck'],
  ['kubernetes.defaults', 'access_log', 'move it to the top-level section access_log'],
  [
    'listeners.*',
    'protocol port address tls_port tls_address tls_runtime_certs tls_watch_interval',
    'use the listeners of a Gateway',
  ],
  ['listeners.*', 'http3', 'use the annotation trickstercache.org/http3 on a Gateway'],
  ['listeners.*', 'ip_acl_name', 'use kubernetes.defaults.ip_acl_name'],
  ['listeners.*', 'truncate_request_body_too_large', `${REMOVE} a body that is too large always gets 413`],
  ['listeners', 'metrics mgmt', 'use listen_address and listen_port in the top-level section of that name'],
  [
    'listeners',
    'web websecure',
    'name the section by its port, and set the ports with a Gateway or kubernetes.ingress',
  ],
  ['caches.*', 'bbolt badger', 'use provider: filesystem'],
  [
    'caches.*.index',
    `reap_interval flush_interval index_expiry max_size_backoff_bytes max_size_objects max_size_backoff_objects
      size_backoff_bytes scan_interval scan_batch_size scan_batch_pause`,
    `${REMOVE} the cache is limited by max_size_bytes alone`,
  ],
  ['caches.*.memory', 'num_counters', `${REMOVE} the cache is limited by max_size_bytes alone`],
  [
    'caches.*',
    'use_cache_chunking timeseries_chunk_factor byterange_chunk_size',
    `${REMOVE} series and ranges are always stored in parts`,
  ],
  [
    'caches.*.redis',
    'protocol max_retries pool_size min_idle_conns max_conn_age pool_timeout idle_timeout idle_check_frequency',
    `${REMOVE} the gateway pipelines its commands over TCP without a pool`,
  ],
  ['tracing.*', 'stdout', `${REMOVE} spans are printed as JSON lines`],
  ['logging', 'log_file rotation retention compress', `${REMOVE} logs go to standard output`],
  [
    'access_log',
    'filename error_filename rotation retention compress',
    'set access_log.enabled, which logs to standard output',
  ],
  ['mgmt', 'reload_drain_timeout', 'use mgmt.shutdown_drain_timeout; a reload closes no connections'],
  [
    'mgmt',
    'reload_handler_path reload_rate_limit auto_reload_interval',
    `${REMOVE} the file is reloaded when it changes`,
  ],
  [
    'mgmt',
    `ready_handler_path ping_handler_path health_handler_path config_handler_path config_handler_listener
      certificates_handler_path pprof_listener`,
    `${REMOVE} the management port has fixed paths`,
  ],
];

/** Returns the advice for one of Trickster's keys, or undefined for any other key. */
export function adviceForTricksterKey(segments: readonly string[]): string | undefined {
  const row = REPLACEMENTS.find(([section, keys]) => {
    const parents = section === '' ? [] : section.split('.');
    return (
      parents.length === segments.length - 1 &&
      parents.every((name, index) => name === '*' || name === segments[index]) &&
      keys.split(/\s+/).includes(segments.at(-1) ?? '')
    );
  });
  return row && `a key of Trickster that the gateway does not have: ${row[2]}`;
}
