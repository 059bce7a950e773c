import { CONTROLLER_METRICS } from './controller-metrics.js';
import { metric, type MetricDescription } from './metric-description.js';
import { OTHERS } from './row-table.js';

export type { MetricDescription } from './metric-description.js';

/** `provider` is the tier: `memory`, and what is below it. */
const CACHE_LABELS = ['cache_name', 'provider'];

/** Every metric that the gateway publishes: names and labels are Trickster's where it has them. */
export const METRICS = {
  ...CONTROLLER_METRICS,

  buildInfo: metric(
    'gauge',
    'build_info',
    ['version', 'nodeversion', 'opensslversion'],
    'Always 1; the labels identify the running version',
  ),

  configReloadSuccessful: metric(
    'gauge',
    'config_last_reload_successful',
    [],
    '1 if the last reload of the configuration file succeeded, otherwise 0',
  ),
  configReloadTime: metric(
    'gauge',
    'config_last_reload_success_time_seconds',
    [],
    'Unix time of the last successful reload of the configuration file',
  ),
  configRestartRequired: metric(
    'gauge',
    'config_restart_required',
    ['key'],
    '1 while a changed configuration key needs a restart to take effect',
  ),

  frontendRequests: metric(
    'counter',
    'frontend_requests_total',
    ['listener', 'http_status'],
    'Completed requests, by listener and status class',
  ),
  frontendDuration: {
    ...metric(
      'histogram',
      'frontend_requests_duration_seconds',
      ['listener'],
      'Time from the end of the request headers to the last byte of the response',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  failures: metric(
    'counter',
    'failures_total',
    ['cause'],
    'Requests that the gateway refused, and streams and connections that it ended, by cause',
  ),
  routeRequests: metric(
    'counter',
    'route_requests_total',
    ['route', 'gateway', 'http_status'],
    'Completed requests, by route and status class',
  ),
  routeResponses: metric(
    'counter',
    'route_responses_total',
    ['route_namespace', 'route_kind', 'route_name', 'backend', 'code'],
    'Completed requests, by route object, chosen backend and status code',
  ),
  routeResponseDuration: metric(
    'histogram',
    'route_response_duration_seconds',
    ['route_namespace', 'route_kind', 'route_name', 'backend'],
    'Time from the end of the request headers to the last byte of the response, by chosen backend',
  ),
  routeGrpcCalls: metric(
    'counter',
    'route_grpc_calls_total',
    ['route', 'gateway', 'grpc_status'],
    'Completed gRPC calls, by route and gRPC status',
  ),
  routeFailovers: {
    ...metric(
      'counter',
      'route_failovers_total',
      ['route', 'backend'],
      'Requests and connections that went to another backend in place of this one',
    ),
    limit: { series: 10_000, overflow: { route: OTHERS, backend: OTHERS } },
  },
  routeDuration: {
    ...metric(
      'histogram',
      'route_requests_duration_seconds',
      ['route', 'gateway'],
      'Time from the end of the request headers to the last byte of the response',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  backendActiveRequests: metric(
    'gauge',
    'backend_active_requests',
    ['backend'],
    'Requests that count towards the concurrency limit of a backend',
  ),
  backendConcurrencyLimit: metric(
    'gauge',
    'backend_concurrency_limit',
    ['backend'],
    'The requests that this replica may send to a backend at once',
  ),
  backendQueueLength: metric(
    'gauge',
    'backend_queue_length',
    ['backend'],
    'Requests that wait in the queue of a backend',
  ),
  backendQueueRequests: metric(
    'counter',
    'backend_queue_requests_total',
    ['backend', 'result'],
    'Requests that found no free slot, by result: admitted, full, timeout or cancelled',
  ),
  backendQueueWait: metric(
    'counter',
    'backend_queue_wait_seconds_total',
    ['backend'],
    'Time that requests have waited in the queue of a backend',
  ),
  backendRequests: metric(
    'counter',
    'backend_requests_total',
    ['backend', 'http_status'],
    "Requests sent to a backend, including the cache's own but not retries, by status class",
  ),
  backendDuration: {
    ...metric(
      'histogram',
      'backend_requests_duration_seconds',
      ['backend'],
      'Time from the first byte sent to a backend until its response headers arrive',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20],
  },
  frontendWrittenBytes: metric(
    'counter',
    'frontend_written_bytes_total',
    ['listener'],
    'Bytes of responses, streams and datagrams sent to clients',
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
    'Accepted connections and new UDP sessions',
  ),
  activeConnections: metric(
    'gauge',
    'proxy_active_connections',
    ['listener'],
    'Open connections and UDP sessions',
  ),
  refusedConnections: metric(
    'counter',
    'proxy_failed_connections_total',
    ['listener'],
    'Connections rejected because of a limit',
  ),
  failedHandshakes: metric(
    'counter',
    'tls_handshake_failures_total',
    ['listener'],
    'Failed TLS handshakes with clients',
  ),
  upstreamConnections: metric(
    'counter',
    'proxy_upstream_connections_total',
    ['result'],
    'Backend connections, by result: opened, failed, or poisoned (the backend sent unsolicited bytes)',
  ),
  activeTunnels: metric(
    'gauge',
    'proxy_active_tunnels',
    [],
    'Open WebSockets and other upgraded connections',
  ),
  upstreamActive: metric('gauge', 'proxy_upstream_active_connections', [], 'Open backend connections'),
  upstreamRetries: metric('counter', 'proxy_upstream_retries_total', [], 'Retried backend requests'),
  memberInFlight: metric(
    'gauge',
    'alb_member_inflight',
    ['backend', 'endpoint'],
    'Requests and connections in flight on an endpoint, for backends that track endpoint state',
  ),
  memberAvailable: metric(
    'gauge',
    'alb_member_available',
    ['backend', 'endpoint'],
    '1 while an endpoint receives requests, 0 while it is ejected or unhealthy',
  ),
  memberEjections: metric(
    'counter',
    'alb_member_ejections_total',
    ['backend', 'endpoint'],
    'Ejections of an endpoint',
  ),
  poolAdmitsFailing: metric(
    'gauge',
    'alb_pool_admits_failing',
    ['backend'],
    '1 while a backend is in panic mode, sending requests to unhealthy endpoints too',
  ),
  probeLatency: {
    ...metric(
      'histogram',
      'healthcheck_probe_latency_seconds',
      ['backend', 'result'],
      'Duration of health checks, by result: success or failure',
    ),
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5],
  },
  mirrorRequests: metric(
    'counter',
    'proxy_mirror_requests_total',
    ['result'],
    'Mirrored requests, by result: sent or dropped',
  ),
  proxyRequests: metric('counter', 'proxy_requests_total', ['cache_status'], 'Requests, by cache status'),
  proxyPoints: metric(
    'counter',
    'proxy_points_total',
    ['cache_status'],
    'Steps of range queries served from the cache (hit) or fetched from the backend (kmiss)',
  ),
  queriesRejected: metric(
    'counter',
    'proxy_query_range_rejected_total',
    [],
    'Range queries rejected for exceeding the limits of their policy',
  ),
  seriesChecks: metric(
    'counter',
    'proxy_series_checks_total',
    ['kind', 'result'],
    'Comparisons of cached time series with the backend, by kind (recent, sample) and result (same, different, failed)',
  ),
  cacheRequests: metric(
    'counter',
    'cache_requests_total',
    ['route', 'gateway', 'cache_status'],
    'Requests on cached routes, by cache status',
  ),
  cacheServedBytes: metric(
    'counter',
    'cache_served_bytes_total',
    ['cache_status'],
    'Response body bytes sent by rules with caching enabled, by cache result',
  ),
  cacheTierUp: metric(
    'gauge',
    'cache_tier_up',
    CACHE_LABELS,
    '1 while a cache tier is usable, 0 while Redis or the disk fails',
  ),
  cacheUsageObjects: metric('gauge', 'cache_usage_objects', CACHE_LABELS, 'Number of cached responses'),
  cacheUsageBytes: metric('gauge', 'cache_usage_bytes', CACHE_LABELS, 'Size of cached responses in bytes'),
  cacheMaxBytes: metric('gauge', 'cache_max_usage_bytes', CACHE_LABELS, 'Size limit of the cache in bytes'),
  cacheEvictions: metric(
    'counter',
    'cache_events_total',
    [...CACHE_LABELS, 'event'],
    'Cache events, such as evictions',
  ),
  cacheOperations: metric(
    'counter',
    'cache_operation_objects_total',
    [...CACHE_LABELS, 'operation', 'status'],
    'Operations on the second cache tier: get (hit, miss, error), and set, del and purge (ok, error)',
  ),
  cacheOperationBytes: metric(
    'counter',
    'cache_operation_bytes_total',
    [...CACHE_LABELS, 'operation', 'status'],
    'Bytes read from or written to the second cache tier',
  ),
  certificateExpiration: metric(
    'gauge',
    'tls_certificate_expiration_time_seconds',
    ['certificate'],
    'Unix time at which a served certificate expires, or an issuer in its chain if that is earlier',
  ),
  acmeCertificateValid: metric(
    'gauge',
    'acme_certificate_valid',
    ['hostname'],
    '1 if the hostname has an automatic certificate that has not expired',
  ),
  acmeRenewalTime: metric(
    'gauge',
    'acme_renewal_time_seconds',
    ['hostname'],
    'Unix time at which an automatic certificate is due for renewal',
  ),
  acmeOrders: metric(
    'counter',
    'acme_orders_total',
    ['hostname', 'result'],
    'ACME orders, by success or failure',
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
  descriptorClosures: metric(
    'counter',
    'engine_descriptor_limit_closed_total',
    ['connection'],
    'Connections closed to stay below the limit of open files, by connection: idle or new',
  ),
  workerRestarts: metric(
    'counter',
    'engine_worker_restarts_total',
    [],
    'Worker threads that crashed and were replaced',
  ),
  workerHeapUsed: metric(
    'gauge',
    'engine_worker_heap_used_bytes',
    [],
    'JavaScript heap in use by the worker threads',
  ),
  requestsShed: metric(
    'counter',
    'engine_requests_shed_total',
    [],
    'Requests refused with 503 because their worker thread was overloaded',
  ),
  nginxMetricsDropped: metric(
    'counter',
    'nginx_metrics_dropped_requests_total',
    [],
    'Requests that the metrics of ingress-nginx left out, because they had too many series',
  ),
  workerDelay: metric(
    'gauge',
    'engine_worker_event_loop_delay_seconds',
    [],
    'Longest event-loop stall of a worker thread since the last scrape',
  ),
  workerHeap: metric(
    'gauge',
    'engine_worker_heap_bytes',
    [],
    'JavaScript heap reserved by the worker threads',
  ),

  gatewayApiAvailable: metric(
    'gauge',
    'gateway_api_available',
    [],
    '1 while the Gateway API CRDs are installed',
  ),
  wafInfo: metric(
    'gauge',
    'waf_info',
    ['modsecurity', 'core_rule_set'],
    '1 for the versions of the library and the rule set, once a firewall is configured',
  ),
  wafRequests: metric(
    'counter',
    'waf_requests_total',
    ['policy', 'result'],
    'Requests that reached a firewall, by result: allowed, detected, blocked, oversized, failed or skipped',
  ),
  wafRuleMatches: {
    ...metric(
      'counter',
      'waf_rule_matches_total',
      ['policy', 'rule', 'field'],
      'Matches of firewall rules, by rule ID and kind of field, such as ARGS',
    ),
    // Namespaces choose the IDs of their rules.
    limit: { series: 2_000, overflow: { rule: OTHERS, field: '' } },
  },
  accessDenials: {
    ...metric(
      'counter',
      'access_denials_total',
      ['policy', 'control', 'route', 'result'],
      'Requests and connections that an address, country, header or rate rule has denied, by result: blocked or detected',
    ),
    limit: { series: 10_000, overflow: { policy: OTHERS, route: OTHERS } },
  },
  tracingLogRecords: metric(
    'counter',
    'tracing_log_records_total',
    ['result'],
    'Lines of the access log for a collector, by result: sent, rejected or dropped',
  ),
  tracingSpans: metric(
    'counter',
    'tracing_spans_total',
    ['result'],
    'Spans, by result: sent, rejected (by the collector) or dropped',
  ),
  logLinesDropped: metric(
    'counter',
    'log_lines_dropped_total',
    ['log'],
    'Lines dropped because standard output was read too slowly, by log: process, access or spans',
  ),
} as const satisfies Record<string, MetricDescription>;
