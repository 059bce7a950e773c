/**
 * A generated cluster, and the requests that Grafana sends for its dashboards. The mix is that of popular Kubernetes
 * dashboards, where most panels show one hour of a few series: of 118 requests, 54 are range queries, 46 instant queries,
 * 17 for exemplars and one for label values.
 */
const HOUR = 3600;
const SCRAPE_SECONDS = 15;

export interface PanelRequest {
  readonly method: 'GET' | 'POST';
  readonly endpoint: string;
  readonly form: Readonly<Record<string, string>>;
}

const labelled = (count: number, labels: (index: number) => string): readonly string[] =>
  Array.from({ length: count }, (_, index) => labels(index));
const PODS = labelled(60, (pod) => `namespace="team-${pod % 6}",node="node-${pod % 5}",pod="app-${pod}"`);
const MODES = ['idle', 'user', 'system', 'iowait'];
const BOUNDS = ['0.01', '0.1', '0.5', '1', '5', '+Inf'];

const SERVICE_METRICS = labelled(12, (metric) => `service_operation_${metric}_total`);

/** The metrics of the host have a day of history more than the others. */
const METRICS: Readonly<Record<string, readonly string[]>> = {
  host_cpu_seconds_total: MODES.flatMap((mode) => labelled(2, (cpu) => `cpu="${cpu}",mode="${mode}"`)),
  host_memory_bytes: ['kind="free"', 'kind="cached"'],
  host_disk_bytes_total: labelled(3, (disk) => `device="disk${disk}"`),
  pod_cpu_seconds_total: PODS,
  pod_memory_bytes: PODS,
  pod_sent_bytes_total: PODS,
  ...Object.fromEntries(
    SERVICE_METRICS.map((name) => [
      name,
      labelled(4, (pod) => `instance="10.0.0.${pod}:9153",job="service"`),
    ]),
  ),
  request_seconds_bucket: BOUNDS.flatMap((bound) =>
    labelled(5, (handler) => `handler="/${handler}",le="${bound}"`),
  ),
};

/** The samples up to a time in seconds, in the OpenMetrics format. */
export function samplesUntil(end: number): string {
  const lines = Object.entries(METRICS).flatMap(([name, series]) => {
    const seconds = (name.startsWith('host') ? 27 : 3) * HOUR;
    return series.flatMap((labels, index) =>
      labelled(seconds / SCRAPE_SECONDS, (scrape) => {
        const wave = Math.round(100 * Math.sin(scrape / 9 + index));
        const value = name.endsWith('bytes')
          ? 4096 * (9000 + 70 * index + wave)
          : 37 * (index + 1) * (scrape + 9) + wave;
        return `${name}{${labels}} ${value} ${end - seconds + scrape * SCRAPE_SECONDS + 4}`;
      }),
    );
  });
  return `${lines.join('\n')}\n# EOF\n`;
}

const TEAM = '{namespace="team-1"}';
const usage = (label: string, selector = ''): readonly string[] => [
  `sum by (${label}) (rate(pod_cpu_seconds_total${selector}[2m]))`,
  `sum by (${label}) (pod_memory_bytes${selector})`,
  `sum by (${label}) (rate(pod_sent_bytes_total${selector}[2m]))`,
];
const LATENCIES = [0.5, 0.75].map(
  (rank) => `histogram_quantile(${rank}, sum by (le, handler) (rate(request_seconds_bucket[2m])))`,
);
const OF_A_DAY = [
  ...MODES.map((mode) => `avg(rate(host_cpu_seconds_total{mode="${mode}"}[5m]))`),
  'host_memory_bytes{kind="free"}',
  'host_memory_bytes{kind="cached"}',
  'rate(host_disk_bytes_total[5m])',
];
const ofService = (queryOf: (selector: string) => string): readonly string[] =>
  SERVICE_METRICS.map((name) => queryOf(`${name}{job="service",instance=~".+"}`));
const RATES = ofService((selector) => `sum(rate(${selector}[1m]))`);
const WITH_EXEMPLARS = [...usage('namespace'), ...LATENCIES, ...RATES];
const OF_AN_HOUR = [
  ...WITH_EXEMPLARS,
  ...ofService((selector) => `sum by (instance) (rate(${selector}[1m]))`),
  ...ofService((selector) => `max(increase(${selector}[5m]))`),
  ...usage('pod', TEAM),
  ...usage('node').map((query, index) => (index > 0 ? `sort_desc(${query})` : query)),
];
const INSTANT = [
  ...usage('namespace'),
  ...usage('pod', TEAM),
  ...RATES,
  ...ofService((selector) => `sum by (instance) (${selector})`),
  ...ofService((selector) => `count(${selector})`),
  'count(pod_memory_bytes)',
  'count(count by (cpu) (host_cpu_seconds_total))',
  'sum(host_memory_bytes)',
  'sum(increase(request_seconds_bucket{le="+Inf"}[1h]))',
];

/** One refresh at a time in seconds, which has milliseconds as in a browser. */
export function requestsAt(now: number): readonly PanelRequest[] {
  const windowOf = (hours: number, step: number): PanelRequest['form'] => {
    const end = Math.floor(now / step) * step;
    return { start: String(end - hours * HOUR), end: String(end) };
  };
  const post = (
    endpoint: string,
    queries: readonly string[],
    form: PanelRequest['form'],
  ): readonly PanelRequest[] =>
    queries.map((query) => ({ method: 'POST', endpoint, form: { query, ...form } }));
  return [
    {
      method: 'GET',
      endpoint: 'label/namespace/values',
      form: { 'match[]': 'pod_memory_bytes', ...windowOf(1, 60) },
    },
    ...post('query_range', OF_A_DAY, { ...windowOf(24, 120), step: '120' }),
    ...post('query_range', OF_AN_HOUR, { ...windowOf(1, 15), step: '15' }),
    ...post('query_exemplars', WITH_EXEMPLARS, windowOf(1, 15)),
    ...post('query', INSTANT, { time: now.toFixed(3) }),
  ];
}
