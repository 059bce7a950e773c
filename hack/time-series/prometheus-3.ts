/** Native histograms need Prometheus 3, which Debian does not package. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import type { Database } from './database.js';
import { goProgram } from './go-programs.js';
import { openMetrics, preparePrometheus, queryPanels } from './prometheus.js';
import { dataEnd, isReady, post, type Server, start } from './server.js';

const STEP_SECONDS = 15;
const STEPS = (5 * 3600) / STEP_SECONDS;
const STEPS_PER_REQUEST = 100;

const PANELS = [
  'lab_latency',
  'lab_mixed',
  '{__name__=~"lab_.+"}',
  'rate(lab_latency[5m])',
  'sum(increase(lab_latency[10m]))',
  'histogram_quantile(0.9, sum(rate(lab_latency[5m])))',
  'histogram_count(lab_latency) or lab_mixed',
  // With a warning where floats and histograms meet.
  'rate(lab_mixed[5m])',
];

export const PROMETHEUS_3: Database = {
  provider: 'prometheus',
  name: 'prometheus-3',
  isCompiled: true,
  start: startPrometheus,
  sendRequest: (window) => queryPanels(PANELS, window),
  write: (port, name, seconds) => {
    const dataPoints = seconds.map((time) => ({
      timeUnixNano: `${String(time)}000000000`,
      asDouble: time % 97,
    }));
    return insert(port, [{ name, gauge: { dataPoints } }]);
  },
};

function insert(port: number, metrics: readonly object[]): Promise<void> {
  const body = JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] });
  return post(port, '/api/v1/otlp/v1/metrics', body, 'application/json');
}

function currentPrometheus(): Promise<string> {
  return goProgram({
    name: 'github.com/prometheus/prometheus/cmd/prometheus',
    version: 'v0.316.0',
    variable: 'PROMETHEUS_3',
    tags: 'remove_all_sd',
  });
}

async function startPrometheus(directory: string): Promise<Server> {
  const program = await currentPrometheus();
  const [end, port] = [dataEnd(), await freePort()];
  const base = `http://127.0.0.1:${String(port)}`;
  const [, ...parameters] = preparePrometheus(directory, port, openMetrics(end));
  // The histograms are older than the end of the blocks.
  writeFileSync(
    path.join(directory, 'prometheus.yml'),
    'storage: { tsdb: { out_of_order_time_window: 12h } }\n',
  );
  const stop = start(program, [...parameters, '--web.enable-otlp-receiver'], {});
  await isReady(`${base}/-/ready`);
  for (let first = 0; first < STEPS; first += STEPS_PER_REQUEST) {
    const metrics = Array.from({ length: STEPS_PER_REQUEST }, (_, index) =>
      metricsAt(first + index, end),
    ).flat();
    await insert(port, metrics);
  }
  return { port, end, stop };
}

/** Histograms with gaps, resets and a new bucket, and a series that alternates between floats and histograms. */
function metricsAt(step: number, end: number): readonly object[] {
  const timeUnixNano = `${String(end - (STEPS - step) * STEP_SECONDS)}000000000`;
  const point = (pod: string): object => ({
    attributes: [{ key: 'pod', value: { stringValue: pod } }],
    timeUnixNano,
  });
  const late = Math.max(0, step - STEPS / 2);
  const histogram = (pod: string, count: number): object => ({
    ...point(pod),
    count: 7 * count + late,
    sum: 1.5 * count,
    scale: 1,
    zeroCount: count,
    positive: { offset: 1, bucketCounts: [count, 2 * count, 0, 2 * count, late] },
    negative: { offset: 0, bucketCounts: [count] },
  });
  const histograms = (...dataPoints: readonly object[]): object => ({
    exponentialHistogram: { aggregationTemporality: 2, dataPoints },
  });
  const restarting = step % 400 < 300 ? [histogram('b{[', (step % 400) + 1)] : [];
  const floats = { gauge: { dataPoints: [{ ...point('a'), asDouble: step }] } };
  return [
    { name: 'lab_latency', ...histograms(histogram('a', step + 1), ...restarting) },
    { name: 'lab_mixed', ...(step % 200 < 100 ? floats : histograms(histogram('a', step))) },
  ];
}
