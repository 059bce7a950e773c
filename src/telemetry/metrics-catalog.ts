/** Every metric the operator publishes: names and labels are Trickster's where it has them. */
export interface MetricDescription {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  /** Upper bounds in the metric's unit, for histograms. */
  readonly buckets?: readonly number[];
}

const PASS_BUCKETS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

function metric(
  type: MetricDescription['type'],
  name: string,
  labels: readonly string[],
  help: string,
): MetricDescription {
  return { type, name: `trickster_${name}`, labels, help };
}

/** `provider` is the tier: `memory`, and what is below it. */
const CACHE_LABELS = ['cache_name', 'provider'];

export const METRICS = {
  buildInfo: metric('gauge', 'build_info', ['version', 'nodeversion'], 'Always 1; says what runs'),

  configReloadSuccessful: metric(
    'gauge',
    'config_last_reload_successful',
    [],
    '1 when the configuration file as it is now could be read, else 0',
  ),
  configReloadTime: metric(
    'gauge',
    'config_last_reload_success_time_seconds',
    [],
    'When the configuration file was last taken up, in seconds since 1970',
  ),
  configRestartRequired: metric(
    'gauge',
    'config_restart_required',
    ['key'],
    '1 while the new value of a key of the configuration file waits for a restart',
  ),

  frontendRequests: metric(
    'counter',
    'frontend_requests_total',
    ['listener', 'http_status'],
    'Requests answered, by listener and class of status',
  ),
  frontendDuration: {
    ...metric(
      'histogram',
      'frontend_requests_duration_seconds',
      ['listener'],
      'Time from the first byte of a request to the last byte of its answer',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  routeRequests: metric(
    'counter',
    'route_requests_total',
    ['route', 'gateway', 'http_status'],
    'Requests answered, by route and class of status',
  ),
  routeDuration: {
    ...metric(
      'histogram',
      'route_requests_duration_seconds',
      ['route', 'gateway'],
      'Time from the first byte of a request to the last byte of its answer',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  backendRequests: metric(
    'counter',
    'backend_requests_total',
    ['backend', 'http_status'],
    'Requests that were sent to a backend, by class of the status that the client got',
  ),
  backendDuration: {
    ...metric(
      'histogram',
      'backend_requests_duration_seconds',
      ['backend'],
      'Time from the first byte sent to a backend to the head of its answer',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  frontendWrittenBytes: metric(
    'counter',
    'frontend_written_bytes_total',
    ['listener'],
    'Bytes of answers, streams and datagrams sent to clients',
  ),
  frontendReadBytes: metric(
    'counter',
    'frontend_read_bytes_total',
    ['listener'],
    'Bytes of requests, streams and datagrams received from clients',
  ),
  acceptedConnections: metric(
    'counter',
    'proxy_accepted_connections_total',
    ['listener'],
    'Connections accepted, UDP sessions begun',
  ),
  activeConnections: metric(
    'gauge',
    'proxy_active_connections',
    ['listener'],
    'Connections and UDP sessions that are open',
  ),
  refusedConnections: metric(
    'counter',
    'proxy_failed_connections_total',
    ['listener'],
    'Connections closed at once because of a limit',
  ),
  failedHandshakes: metric(
    'counter',
    'tls_handshake_failures_total',
    ['listener'],
    'TLS handshakes with clients that failed',
  ),
  upstreamConnections: metric(
    'counter',
    'proxy_upstream_connections_total',
    ['result'],
    'Connections to backends, by result: opened, failed, or poisoned (it sent bytes that nobody had asked for)',
  ),
  activeTunnels: metric(
    'gauge',
    'proxy_active_tunnels',
    [],
    'WebSockets and other upgraded connections that are open',
  ),
  upstreamActive: metric(
    'gauge',
    'proxy_upstream_active_connections',
    [],
    'Connections to backends that are open',
  ),
  upstreamRetries: metric(
    'counter',
    'proxy_upstream_retries_total',
    [],
    'Requests sent to a backend once more',
  ),
  memberInFlight: metric(
    'gauge',
    'alb_member_inflight',
    ['backend', 'endpoint'],
    'Requests and connections that an endpoint is busy with, where endpoints are watched',
  ),
  memberAvailable: metric(
    'gauge',
    'alb_member_available',
    ['backend', 'endpoint'],
    '1 while an endpoint gets requests, 0 while it is out because of errors or its health check',
  ),
  memberEjections: metric(
    'counter',
    'alb_member_ejections_total',
    ['backend', 'endpoint'],
    'How often an endpoint was taken out because it failed',
  ),
  poolAdmitsFailing: metric(
    'gauge',
    'alb_pool_admits_failing',
    ['backend'],
    '1 while so few endpoints are well that all of them get requests',
  ),
  probeLatency: {
    ...metric(
      'histogram',
      'healthcheck_probe_latency_seconds',
      ['backend', 'result'],
      'Time that health checks took, by result success or failure',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5],
  },
  mirrorRequests: metric(
    'counter',
    'proxy_mirror_requests_total',
    ['result'],
    'Copies of requests, by result sent or dropped',
  ),
  proxyRequests: metric(
    'counter',
    'proxy_requests_total',
    ['cache_status'],
    'Requests handled, by what the cache had to say',
  ),
  proxyPoints: metric(
    'counter',
    'proxy_points_total',
    ['cache_status'],
    'Steps of range queries, by whether they were stored (hit) or asked of the backend (kmiss)',
  ),
  queriesRejected: metric(
    'counter',
    'proxy_query_range_rejected_total',
    [],
    'Range queries that were refused because they ask for more than their policy allows',
  ),
  cacheRequests: metric(
    'counter',
    'cache_requests_total',
    ['route', 'gateway', 'cache_status'],
    'Requests of routes that cache, by what the cache had to say',
  ),
  cacheUsageObjects: metric('gauge', 'cache_usage_objects', CACHE_LABELS, 'Stored responses'),
  cacheUsageBytes: metric('gauge', 'cache_usage_bytes', CACHE_LABELS, 'Bytes of stored responses'),
  cacheMaxBytes: metric('gauge', 'cache_max_usage_bytes', CACHE_LABELS, 'Most bytes that it may hold'),
  cacheEvictions: metric(
    'counter',
    'cache_events_total',
    [...CACHE_LABELS, 'event'],
    'Events of a cache, by event',
  ),
  cacheOperations: metric(
    'counter',
    'cache_operation_objects_total',
    [...CACHE_LABELS, 'operation', 'status'],
    'What files or Redis below memory were asked for: get (hit, miss, error), set, del, purge (ok, error)',
  ),
  cacheOperationBytes: metric(
    'counter',
    'cache_operation_bytes_total',
    [...CACHE_LABELS, 'operation', 'status'],
    'Bytes that were read or written by these',
  ),
  certificateExpiration: metric(
    'gauge',
    'tls_certificate_expiration_time_seconds',
    ['certificate'],
    'When a served certificate expires, in seconds since 1970',
  ),

  memoryBudgetLimit: metric(
    'gauge',
    'engine_memory_budget_bytes',
    [],
    'Size of the memory budget for copies of bodies',
  ),
  memoryBudgetUsed: metric(
    'gauge',
    'engine_memory_budget_used_bytes',
    ['use'],
    'Bytes of the memory budget in use',
  ),
  memoryBudgetRefusals: metric(
    'counter',
    'engine_memory_budget_refusals_total',
    ['use'],
    'Allocations that the memory budget refused',
  ),
  workerRestarts: metric(
    'counter',
    'engine_worker_restarts_total',
    [],
    'Worker threads that died and were replaced',
  ),
  workerHeapUsed: metric(
    'gauge',
    'engine_worker_heap_used_bytes',
    [],
    'Memory that JavaScript objects of the worker threads take',
  ),
  workerDelay: metric(
    'gauge',
    'engine_worker_event_loop_delay_seconds',
    [],
    'Longest time that a worker thread kept its connections waiting since the last scrape',
  ),
  workerHeap: metric(
    'gauge',
    'engine_worker_heap_bytes',
    [],
    'Memory reserved for JavaScript objects of the worker threads',
  ),

  reconciles: metric(
    'counter',
    'kgw_reconciles_total',
    ['result'],
    'Passes of the control plane, by result applied, unchanged or error',
  ),
  reconcileDuration: {
    ...metric('histogram', 'kgw_reconcile_duration_seconds', [], 'Time of a whole pass'),
    buckets: PASS_BUCKETS,
  },
  reconcileErrors: metric(
    'counter',
    'kgw_reconcile_errors_total',
    ['stage'],
    'Passes that failed, by stage compile or apply',
  ),
  translateDuration: {
    ...metric('histogram', 'kgw_translate_duration_seconds', [], 'Time to translate a snapshot'),
    buckets: PASS_BUCKETS,
  },
  applyDuration: {
    ...metric('histogram', 'kgw_apply_duration_seconds', [], 'Time until every worker served a revision'),
    buckets: PASS_BUCKETS,
  },
  objects: metric(
    'gauge',
    'kgw_objects',
    ['kind', 'state'],
    'Objects with a status of ours, and listeners, by state ok or bad: a condition says what is wrong',
  ),
  generatedObjects: metric(
    'gauge',
    'kgw_generated_objects',
    ['kind'],
    'Elements of the configuration, by kind listeners, routes, backends, certificates or policies',
  ),
  watchEvents: metric(
    'counter',
    'kgw_watch_events_total',
    ['kind', 'event'],
    'Events received from the API server',
  ),
  relists: metric('counter', 'kgw_relists_total', ['kind', 'reason'], 'Full lists of a kind, by reason'),
  watchErrors: metric('counter', 'kgw_watch_errors_total', ['kind', 'reason'], 'Failed lists and watches'),
  statusWrites: metric('counter', 'kgw_status_writes_total', ['kind'], 'Statuses written'),
  statusWriteFailures: metric(
    'counter',
    'kgw_status_write_failures_total',
    ['kind'],
    'Statuses that could not be written',
  ),
  statusWriteConflicts: metric(
    'counter',
    'kgw_status_write_conflicts_total',
    ['kind'],
    'Statuses that somebody else had written meanwhile; they are tried again',
  ),
  gatewayApiAvailable: metric(
    'gauge',
    'gateway_api_available',
    [],
    '1 while the API server has the CRDs of the Gateway API',
  ),
  tracingSpans: metric(
    'counter',
    'tracing_spans_total',
    ['result'],
    'Spans of tracing, by result sent or dropped',
  ),
  leader: metric('gauge', 'kgw_leader', [], '1 while this process writes status and Events'),
  lastSync: metric(
    'gauge',
    'kgw_last_successful_sync_time_seconds',
    [],
    'When the last pass succeeded, in seconds since 1970',
  ),
} as const satisfies Record<string, MetricDescription>;
