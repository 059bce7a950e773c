import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { unpackPackages } from './packages.js';
import type { Database, DatabaseQuery, Window } from './database.js';
import { dataEnd, isReady, type Server, start } from './server.js';

const STEP_SECONDS = 15;
const HOURS = 8;

export const PROMETHEUS: Database = { provider: 'prometheus', start: startPrometheus, sendRequest };

async function startPrometheus(directory: string): Promise<Server> {
  const end = dataEnd();
  const port = await freePort();
  const [program, ...parameters] = preparePrometheus(directory, port, openMetrics(end));
  const stop = start(program, parameters, {});
  await isReady(`http://127.0.0.1:${String(port)}/-/ready`);
  return { port, end, stop };
}

/** Makes the folder anew, with samples in the text format of OpenMetrics; returns the command that serves them. */
export function preparePrometheus(
  directory: string,
  port: number,
  samples: string,
): readonly [string, ...string[]] {
  const programs = unpackPackages(path.resolve('build/time-series/packages/prometheus'), ['prometheus']);
  const data = path.join(directory, 'data');
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const metrics = path.join(directory, 'metrics.txt');
  writeFileSync(metrics, samples);
  const create = ['tsdb', 'create-blocks-from', 'openmetrics', metrics, data];
  execFileSync(programs.find('usr/bin/promtool'), create, { stdio: ['ignore', 'ignore', 'inherit'] });
  const config = path.join(directory, 'prometheus.yml');
  writeFileSync(config, '{}\n');
  return [
    programs.find('usr/bin/prometheus'),
    `--config.file=${config}`,
    `--storage.tsdb.path=${data}`,
    `--web.listen-address=127.0.0.1:${String(port)}`,
    '--log.level=error',
  ];
}

/** Gauges with gaps, a counter that resets, pods that come and go, and a sample every five minutes. */
export function openMetrics(end: number): string {
  const start = end - HOURS * 3600;
  const lines = ['# TYPE lab_gauge gauge'];
  const times = Array.from(
    { length: (HOURS * 3600) / STEP_SECONDS + 1 },
    (_, index) => start + index * STEP_SECONDS,
  );
  for (let series = 0; series < 12; series++) {
    for (const [index, time] of times.entries()) {
      if (series % 4 === 3 && index % 400 > 300) continue;
      const value = Math.sin(index / (20 + series)) * 100 + series;
      lines.push(
        `lab_gauge{series="s${String(series)}",group="g${String(series % 3)}"} ${String(value)} ${String(time)}`,
      );
    }
  }
  lines.push('# TYPE lab_requests counter');
  for (let pod = 0; pod < 6; pod++) {
    for (const [index, time] of times.entries()) {
      if (Math.floor(index / 300) % 6 !== pod && pod !== 0) continue;
      lines.push(
        `lab_requests_total{pod="p${String(pod)}"} ${String((index % 700) * (pod + 1))} ${String(time)}`,
      );
    }
  }
  lines.push('# TYPE lab_sparse gauge');
  for (let time = start + 7; time < end; time += 300)
    lines.push(`lab_sparse ${String(time % 97)} ${String(time)}`);
  return `${lines.join('\n')}\n# EOF\n`;
}

const PANELS = [
  'lab_gauge',
  'sum by (group) (lab_gauge)',
  'rate(lab_requests_total[5m])',
  'topk(2, sum by (pod) (increase(lab_requests_total[10m])))',
  'max_over_time(lab_gauge{group="g1"}[10m:1m] offset 5m)',
  'absent(lab_requests_total{pod="p3"})',
  'histogram_quantile(0.9, lab_gauge)',
  'lab_gauge / 0 > bool 1',
  'time() - timestamp(lab_requests_total)',
  // For the server alone.
  'lab_gauge - lab_gauge @ end()',
  'lab_gauge{',
];
/** Divides neither a minute nor the time since 1970. */
const ODD_STEP_MS = 7000;

/** Dashboards request whole steps; programs request any time. */
function sendRequest({ fromMs, toMs, stepMs }: Window): readonly DatabaseQuery[] {
  return [
    ...queryPanels(PANELS, { fromMs, toMs, stepMs }),
    queryOf('lab_gauge', { fromMs, toMs, stepMs }, true),
    queryOf('sum(lab_gauge)', { fromMs: floorTo(fromMs, 1000), toMs, stepMs: ODD_STEP_MS }, true),
  ];
}

export function queryPanels(
  panels: readonly string[],
  { fromMs, toMs, stepMs }: Window,
): readonly DatabaseQuery[] {
  const whole = { fromMs: floorTo(fromMs, stepMs), toMs: floorTo(toMs, stepMs), stepMs };
  return panels.map((query, index) => queryOf(query, whole, index % 2 === 0));
}

function floorTo(ms: number, unit: number): number {
  return Math.floor(ms / unit) * unit;
}

function queryOf(name: string, window: Window, isForm: boolean): DatabaseQuery {
  const [start = '', end = '', step = ''] = [window.fromMs, window.toMs, window.stepMs].map((ms) =>
    String(ms / 1000),
  );
  const parameters = new URLSearchParams({ query: name, start, end, step });
  const path = '/api/v1/query_range';
  const points = { name, ...window };
  return isForm ? { path, body: parameters, points } : { path: `${path}?${parameters.toString()}`, points };
}
