/** Finds the alerts, autoscalers and canaries that would lose the metrics of ingress-nginx, for `migrate --report`. */
import type { Options } from '../../options/schema.js';
import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import { describeLostLabels, HONOR_LABELS } from './lost-labels.js';
import { printable } from './terminal-text.js';

/** The kinds that hold queries. A Canary of Flagger has built-in queries, and can name MetricTemplates. */
export const MONITORING_KINDS = [
  { kind: 'PrometheusRule', resource: 'prometheusrules.monitoring.coreos.com', version: 'v1' },
  { kind: 'ScaledObject', resource: 'scaledobjects.keda.sh', version: 'v1alpha1' },
  { kind: 'MetricTemplate', resource: 'metrictemplates.flagger.app', version: 'v1beta1' },
  { kind: 'Canary', resource: 'canaries.flagger.app', version: 'v1beta1' },
  { kind: 'AnalysisTemplate', resource: 'analysistemplates.argoproj.io', version: 'v1alpha1' },
  { kind: 'ClusterAnalysisTemplate', resource: 'clusteranalysistemplates.argoproj.io', version: 'v1alpha1' },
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
  nginx_process_connections nginx_process_connections_total nginx_process_requests_total nginx_process_cpu_seconds_total
  nginx_process_resident_memory_bytes`.split(/\s+/);
const METRIC = new RegExp(`(?<![\\w:])${PREFIX}(\\w*)`, 'g');

const namespaceOf = ({ metadata }: Json): unknown => recordOf(metadata)['namespace'] ?? 'default';
const labelOf = (kind: unknown, namespace: unknown, name: unknown): string =>
  `${String(kind)} ${kind === 'ClusterAnalysisTemplate' ? '' : `${String(namespace)}/`}${String(name)}`;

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
    const uses = usesOf(object, byLabel);
    const absent = [...new Set(uses.map(({ metric }) => metric))].filter(
      (name) => name !== '' && !EXPOSED_METRICS.includes(name.replace(/_(?:bucket|sum|count)$/, '')),
    );
    const losses = [
      ...(absent.length > 0
        ? [`uses ${PREFIX}${absent.join(`, ${PREFIX}`)}, which the gateway does not have`]
        : []),
      ...(uses.length > 0 && !ingress.nginxMetrics ? ['loses its data without nginx_metrics'] : []),
      ...new Set(uses.flatMap(({ losses: ofLabels }) => ofLabels)),
    ];
    return losses.length > 0 ? `${label}: ${losses.join('; ')}.` : [];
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

/** One mention of a metric of ingress-nginx. */
interface Use {
  /** Without the prefix. */
  readonly metric: string;
  /** What its label matchers would miss. */
  readonly losses: readonly string[];
}

const BUILT_IN_CHECK: Use = {
  metric: 'requests',
  losses: [`the label namespace of Flagger's checks ${HONOR_LABELS}`],
};

function textsOf(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}

function usesOf(object: Json, byLabel: ReadonlyMap<string, Json>): readonly Use[] {
  const spec = recordOf(object['spec']);
  const queried = textsOf(spec).flatMap((text) =>
    Array.from(text.matchAll(METRIC), ({ 0: whole, 1: metric = '', index }) => ({
      metric,
      losses: describeLostLabels(text.slice(index + whole.length)),
    })),
  );
  if (object['kind'] !== 'Canary') return queried;
  // A Canary without a provider uses Flagger's default, which is assumed to be nginx if the Canary has an `ingressRef`.
  const isOfNginx = (spec['provider'] ?? (spec['ingressRef'] === undefined ? '' : 'nginx')) === 'nginx';
  const checks = recordsOf(recordOf(spec['analysis'])['metrics']).flatMap(({ templateRef, query }) => {
    if (!isRecord(templateRef)) return isOfNginx && query === undefined ? BUILT_IN_CHECK : [];
    const template = byLabel.get(
      labelOf('MetricTemplate', templateRef['namespace'] ?? namespaceOf(object), templateRef['name']),
    );
    return template ? usesOf(template, byLabel) : [];
  });
  return [...queried, ...checks];
}
