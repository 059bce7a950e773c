/** Native histograms need Prometheus 3, which Debian does not package. `PROMETHEUS_3` names its binary. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import type { Database } from './database.js';
import { queryPanels } from './prometheus.js';
import { dataEnd, isReady, type Server, start } from './server.js';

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

export function prometheus3(program: string): Database {
  return {
    provider: 'prometheus',
    name: 'prometheus-3',
    start: (directory) => startPrometheus(program, directory),
    sendRequest: (window) => queryPanels(PANELS, window),
  };
}

async function startPrometheus(program: string, directory: string): Promise<Server> {
  const [end, port] = [dataEnd(), await freePort()];
  const base = `http://127.0.0.1:${String(port)}`;
  const config = path.join(directory, 'prometheus.yml');
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  writeFileSync(config, '{}\n');
  const parameters = [
    `--config.file=${config}`,
    `--storage.tsdb.path=${path.join(directory, 'data')}`,
    `--web.listen-address=127.0.0.1:${String(port)}`,
    '--web.enable-otlp-receiver',
    '--log.level=error',
  ];
  const stop = start(program, parameters, {});
  await isReady(`${base}/-/ready`);
  for (let first = 0; first < STEPS; first += STEPS_PER_REQUEST) {
    const metrics = Array.from({ length: STEPS_PER_REQUEST }, (_, index) =>
      metricsAt(first + index, end),
    ).flat();
    const response = await fetch(`${base}/api/v1/otlp/v1/metrics`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] }),
    });
    if (!response.ok) throw new Error(`Prometheus rejects the samples: ${await response.text()}`);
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
