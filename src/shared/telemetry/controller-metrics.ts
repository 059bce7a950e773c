import { metric, type MetricDescription } from './metric-description.js';

const PASS_BUCKETS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** The part of the catalog that describes the Kubernetes controller. */
export const CONTROLLER_METRICS = {
  reconciles: metric(
    'counter',
    'kgw_reconciles_total',
    ['result'],
    'Reconciliations, by result: applied, unchanged or error',
  ),
  reconcileDuration: {
    ...metric('histogram', 'kgw_reconcile_duration_seconds', [], 'Duration of a reconciliation'),
    buckets: PASS_BUCKETS,
  },
  reconcileErrors: metric(
    'counter',
    'kgw_reconcile_errors_total',
    ['stage'],
    'Failed reconciliations, by stage: compile or apply',
  ),
  translateDuration: {
    ...metric(
      'histogram',
      'kgw_translate_duration_seconds',
      [],
      "Time to translate the cluster's objects into a configuration",
    ),
    buckets: PASS_BUCKETS,
  },
  applyDuration: {
    ...metric(
      'histogram',
      'kgw_apply_duration_seconds',
      [],
      'Time until every worker serves a new configuration',
    ),
    buckets: PASS_BUCKETS,
  },
  objects: metric(
    'gauge',
    'kgw_objects',
    ['kind', 'state'],
    'Objects and listeners whose status this controller manages, by state: ok or bad',
  ),
  generatedObjects: metric(
    'gauge',
    'kgw_generated_objects',
    ['kind'],
    'Elements of the served configuration, by kind: listeners, routes, backends, certificates or policies',
  ),
  watchEvents: metric(
    'counter',
    'kgw_watch_events_total',
    ['kind', 'event'],
    'Watch events received from the API server',
  ),
  relists: metric('counter', 'kgw_relists_total', ['kind', 'reason'], 'Full relists of a kind, by reason'),
  sourcesOutOfSync: metric(
    'gauge',
    'kgw_sources_out_of_sync',
    ['kind', 'watched_namespace', 'state'],
    'Watches that are not current, by state: stale or unreadable',
  ),
  watchErrors: metric(
    'counter',
    'kgw_watch_errors_total',
    ['kind', 'reason'],
    'Failed list and watch requests',
  ),
  statusWrites: metric('counter', 'kgw_status_writes_total', ['kind'], 'Successful status updates'),
  statusWriteFailures: metric(
    'counter',
    'kgw_status_write_failures_total',
    ['kind'],
    'Failed status updates',
  ),
  statusWriteConflicts: metric(
    'counter',
    'kgw_status_write_conflicts_total',
    ['kind'],
    'Status updates that conflicted with another writer and are retried',
  ),
  leader: metric(
    'gauge',
    'kgw_leader',
    [],
    '1 while this process is the leader, which writes statuses and Events',
  ),
  lastReconcileSuccessful: metric(
    'gauge',
    'kgw_last_reconcile_successful',
    [],
    '1 if the last reconcile succeeded, 0 if an older configuration is still served',
  ),
  lastSync: metric(
    'gauge',
    'kgw_last_successful_sync_time_seconds',
    [],
    'Unix time of the last successful reconciliation',
  ),
} as const satisfies Record<string, MetricDescription>;
