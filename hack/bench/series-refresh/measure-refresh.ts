/**
 * `series-refresh`: the CPU time that dashboards cost Prometheus and the gateway, beside that of Prometheus alone. It runs
 * in real time from a fresh start, so the gateway's time includes compiling its code and the pauses between refreshes. The
 * lanes take turns at each refresh, and every response is compared with the direct one.
 * `PROMETHEUS_3` names a binary instead of Debian's, and `BASELINE` adds another `dist`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { loadavg } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';

import { freePort } from '../../../test/support/free-port.js';
import { startProduct } from '../../h2spec/product.js';
import { policyFor } from '../../time-series/gateway.js';
import { preparePrometheus } from '../../time-series/prometheus.js';
import { isReady } from '../../time-series/server.js';
import { BUILD } from '../paths.js';
import { residentBytes } from '../process-meter.js';
import { type PanelRequest, requestsAt, samplesUntil } from './panels.js';
import { openResponse } from '../../../test/support/send-request.js';

export const SERIES_REFRESH = 'series-refresh';

const DIRECTORY = path.join(BUILD, SERIES_REFRESH);
const REFRESH_MS = 30_000;
const PHASES = [
  { name: 'First load', viewers: 1, refreshes: 1 },
  { name: 'First quarter of an hour', viewers: 1, refreshes: 29 },
  { name: 'Steady state', viewers: 1, refreshes: 20 },
  { name: 'Five viewers', viewers: 5, refreshes: 6 },
];
/** Samples are generated this far into the future, which outlasts the phases on a busy machine too. */
const AHEAD_SECONDS = 3600;
const STALE = 'gateway, maxStaleness: 30s';
/** A browser has six requests open at a time. */
const agent = new Agent({ keepAlive: true, maxSockets: 6 });

interface Lane {
  readonly name: string;
  readonly http: number;
  readonly pid: number;
  stop(): unknown;
}

/** A refresh takes only a few clock ticks, so this reads the scheduler's nanoseconds. */
function cpuMs({ pid }: Lane): number {
  const times = readdirSync(`/proc/${pid}/task`).map((task) =>
    parseFloat(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'latin1')),
  );
  return times.reduce((sum, time) => sum + time, 0) / 1e6;
}

async function send(
  { name, http: port }: Lane,
  { method, endpoint, form }: PanelRequest,
  viewer: number,
): Promise<() => string> {
  const text = new URLSearchParams(form).toString();
  const target = `/api/v1/${endpoint}${method === 'GET' ? `?${text}` : ''}`;
  const headers = {
    'accept-encoding': 'gzip',
    'content-type': 'application/x-www-form-urlencoded',
    'x-grafana-id': `viewer-${viewer}`,
  };
  const response = await openResponse(port, {
    path: target,
    method,
    headers,
    agent,
    body: method === 'POST' ? text : undefined,
  });
  const body = await buffer(response);
  if (response.statusCode !== 200)
    throw new Error(`${name}: status ${String(response.statusCode)} for ${text}`);
  return () => (response.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body).toString();
}

/** Prometheus itself varies the order of series, and with it the rounding of sums. */
function isSame(expected: string, received: string): boolean {
  const normalized = (text: string): string =>
    JSON.stringify(JSON.parse(text), (key, value: unknown) =>
      key === 'result' && Array.isArray(value)
        ? value
            .map((series) =>
              JSON.stringify(series).replace(/"(\d+\.?\d*)"/g, (_, digits) =>
                String(Math.fround(Number(digits))),
              ),
            )
            .sort()
        : value,
    );
  return expected === received || normalized(expected) === normalized(received);
}

async function startGateway(name: string, { http: port }: Lane): Promise<Lane> {
  const settings = {
    key: { ignoreHeaders: ['X-Grafana-Id'] },
    ...(name === STALE && { timeSeries: { maxStaleness: '30s' } }),
  };
  const product = await startProduct(
    path.join(DIRECTORY, name.replace(/\W+/g, '-')),
    [{ name: 'metrics', hostnames: [], port, kind: 'HTTPRoute' }],
    {
      objects: [policyFor({ name: 'metrics', provider: 'prometheus', port, settings })],
      configuration: { engine: { workers: 2, max_queue_delay: '0s' } },
      environment: { TRICKSTER_WARM_UP: undefined },
      dist: name === 'baseline' ? process.env['BASELINE'] : undefined,
    },
  );
  return { ...product, name };
}

/** Returns one table row for each lane. */
async function measurePhase(
  lanes: readonly [Lane, ...Lane[]],
  { name, viewers, refreshes }: (typeof PHASES)[number],
): Promise<readonly string[]> {
  const [direct] = lanes;
  const totals = lanes.map((lane) => ({ lane, beforeMs: cpuMs(lane), databaseMs: 0, different: 0 }));
  const beganMs = Date.now();
  for (let turn = 0; turn < viewers * refreshes; turn++) {
    const requests = requestsAt(Date.now() / 1000);
    const bodies = new Map<Lane, readonly string[]>();
    const first = turn % totals.length;
    for (const total of [...totals.slice(first), ...totals.slice(0, first)]) {
      const beforeMs = cpuMs(direct);
      const responses = await Promise.all(requests.map((one) => send(total.lane, one, turn % viewers)));
      bodies.set(
        total.lane,
        responses.map((read) => read()),
      );
      total.databaseMs += cpuMs(direct) - beforeMs;
    }
    for (const total of totals) {
      const bodyOf = (lane: Lane, at: number): string => bodies.get(lane)?.[at] ?? '';
      // A shared instant query has an earlier time.
      total.different += requests.filter(
        ({ endpoint }, at) =>
          !(total.lane.name === STALE && endpoint === 'query') &&
          !isSame(bodyOf(direct, at), bodyOf(total.lane, at)),
      ).length;
    }
    await setTimeout(Math.max(0, beganMs + ((turn + 1) * REFRESH_MS) / viewers - Date.now()));
  }
  if (totals.some(({ different }) => different > 0)) process.exitCode = 1;
  const phase = `${name} (${((Date.now() - beganMs) / 1000).toFixed(0)} s, load ${(loadavg()[1] ?? NaN).toFixed(1)})`;
  const directMs = totals[0]?.databaseMs ?? NaN;
  return totals.map(({ lane, beforeMs, databaseMs, different }) => {
    const ownMs = lane === direct ? 0 : cpuMs(lane) - beforeMs;
    const shares = [databaseMs, ownMs, databaseMs + ownMs].map(
      (ms) => `${((100 * ms) / directMs).toFixed(0)}%`,
    );
    const eachMs = ((databaseMs + ownMs) / (viewers * refreshes)).toFixed(0);
    const memory = lane === direct ? '' : (residentBytes(lane.pid) / 2 ** 20).toFixed(0);
    return `| ${[phase, lane.name, ...shares, eachMs, memory, different].join(' | ')} |`;
  });
}

export async function measureRefresh(): Promise<void> {
  const http = await freePort();
  const samples = samplesUntil(Math.floor(Date.now() / 1000) + AHEAD_SECONDS);
  const [packaged, ...parameters] = preparePrometheus(path.join(DIRECTORY, 'prometheus'), http, samples);
  const program = process.env['PROMETHEUS_3'] ?? packaged;
  // Compacting the generated blocks would count as the work of queries.
  const server = spawn(program, [...parameters, '--storage.tsdb.max-block-duration=2h'], {
    stdio: 'inherit',
  });
  const direct = { name: 'direct', http, pid: server.pid ?? 0, stop: () => server.kill('SIGKILL') };
  const gateways: Lane[] = [];
  try {
    await isReady(`http://127.0.0.1:${http}/-/ready`);
    for (const name of [...(process.env['BASELINE'] ? ['baseline'] : []), 'gateway', STALE])
      gateways.push(await startGateway(name, direct));
    const [version = ''] = execFileSync(program, ['--version'], { encoding: 'utf8' }).split(' (');
    const lines = [
      `CPU time as a share of going direct (${version})\n`,
      '| Phase | Lane | Prometheus | Gateway | Sum | ms per refresh | Gateway MiB | Different responses |',
      '| --- | --- | --: | --: | --: | --: | --: | --: |',
    ];
    console.log(lines.join('\n'));
    for (const phase of PHASES) {
      const rows = await measurePhase([direct, ...gateways], phase);
      console.log(rows.join('\n'));
      lines.push(...rows);
    }
    writeFileSync(`${DIRECTORY}.md`, `${lines.join('\n')}\n`);
  } finally {
    agent.destroy();
    await Promise.all([direct, ...gateways].map((lane) => lane.stop()));
  }
}
