/** Finds the alerts, autoscalers and canaries that would lose the metrics of ingress-nginx, for `migrate --report`. */
import type { Options } from '../../options/schema.js';
import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import { printable } from './terminal-text.js';

/** The kinds that hold queries. A Canary of Flagger has built-in queries, and can name MetricTemplates. */
export const MONITORING_KINDS = [
  { kind: 'PrometheusRule', resource: 'prometheusrules.monitoring.coreos.com', version: 'v1' },
  { kind: 'ScaledObject', resource: 'scaledobjects.keda.sh', version: 'v1alpha1' },
  { kind: 'MetricTemplate', resource: 'metrictemplates.flagger.app', version: 'v1beta1' },
  { kind: 'Canary', resource: 'canaries.flagger.app', version: 'v1beta1' },
] as const;

interface MonitoringObjects {
  readonly objects: readonly unknown[];
  /** The resources that could not be listed. */
  readonly unlisted: readonly string[];
}

type Json = Readonly<Record<string, unknown>>;

const PREFIX = 'nginx_ingress_controller_';
/** The metrics that `nginx_metrics` exposes. A test compares them with a scrape. */
export const EXPOSED_METRICS =
  `requests request_duration_seconds response_duration_seconds request_size response_size
  ssl_expire_time_seconds success config_hash config_last_reload_successful config_last_reload_successful_timestamp_seconds
  nginx_process_connections nginx_process_requests_total nginx_process_cpu_seconds_total
  nginx_process_resident_memory_bytes`.split(/\s+/);
const UNLESS_LABELS_MATCH =
  "unless its labels match the gateway's scrape. Check job, namespace and state; Flagger needs honorLabels";
const METRIC = new RegExp(`(?<![\\w:])${PREFIX}(\\w*)`, 'g');

const namespaceOf = ({ metadata }: Json): unknown => recordOf(metadata)['namespace'] ?? 'default';
const labelOf = (kind: unknown, namespace: unknown, name: unknown): string =>
  `${String(kind)} ${String(namespace)}/${String(name)}`;

export function isMonitoringObject({ kind, apiVersion }: Json): boolean {
  const [group] = String(apiVersion).split('/');
  return MONITORING_KINDS.some((one) => one.kind === kind && one.resource.endsWith(`.${group}`));
}

export function describeLostMonitoring(
  { kubernetes: { ingress }, accessLog }: Options,
  { objects, unlisted }: MonitoringObjects,
): readonly string[] {
  const byLabel = new Map(
    recordsOf(objects)
      .filter(isMonitoringObject)
      .map((one) => [labelOf(one['kind'], namespaceOf(one), recordOf(one['metadata'])['name']), one]),
  );
  const dependents = [...byLabel].flatMap(([label, object]) => {
    const used = [...new Set(metricsOf(object, byLabel))];
    const absent = used.filter(
      (name) => name !== '' && !EXPOSED_METRICS.includes(name.replace(/_(?:bucket|sum|count)$/, '')),
    );
    if (absent.length > 0)
      return `${label}: uses ${PREFIX}${absent.join(`, ${PREFIX}`)}, which the gateway does not have.`;
    const condition = ingress.nginxMetrics ? UNLESS_LABELS_MATCH : 'without nginx_metrics';
    return used.length > 0 ? `${label}: loses its data ${condition}.` : [];
  });
  return [
    ...(ingress.nginxMetrics
      ? []
      : [
          `Metrics: alerts, dashboards, autoscalers and Flagger lose ${PREFIX}* as traffic moves. Set kubernetes.ingress.nginx_metrics: true.`,
        ]),
    ...dependents.sort().map(printable),
    ...(unlisted.length > 0
      ? [`Not checked for queries of ${PREFIX}*, because they cannot be listed: ${unlisted.join(', ')}`]
      : []),
    ...(accessLog.enabled
      ? []
      : [
          'Access log: ingress-nginx logs every request, and the gateway none. Set access_log: { enabled: true, format: ingress-nginx }.',
        ]),
  ];
}

/** The names of the metrics of ingress-nginx that an object queries, without their prefix. */
function metricsOf(object: Json, byLabel: ReadonlyMap<string, Json>): readonly string[] {
  const spec = recordOf(object['spec']);
  // A line break before a name is `\n` in JSON, which would look like a part of the name.
  const text = JSON.stringify(spec).replace(/\\./g, ' ');
  const queried = Array.from(text.matchAll(METRIC), ([, name = '']) => name);
  if (object['kind'] !== 'Canary') return queried;
  // A Canary without a provider uses Flagger's default, which is assumed to be nginx if the Canary has an `ingressRef`.
  const isOfNginx = (spec['provider'] ?? (spec['ingressRef'] === undefined ? '' : 'nginx')) === 'nginx';
  const checks = recordsOf(recordOf(spec['analysis'])['metrics']).flatMap(({ templateRef, query }) => {
    if (!isRecord(templateRef)) return isOfNginx && query === undefined ? 'requests' : [];
    const template = byLabel.get(
      labelOf('MetricTemplate', templateRef['namespace'] ?? namespaceOf(object), templateRef['name']),
    );
    return template ? metricsOf(template, byLabel) : [];
  });
  return [...queried, ...checks];
}
