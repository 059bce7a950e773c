/**
 * `series-refresh`: the CPU time that a dashboard costs Prometheus and the gateway, beside that of Prometheus alone. The lanes
 * take turns at each refresh, on a clock that this program sets. Every measured response is compared with the direct one.
 * `PROMETHEUS_3` names a binary instead of the one that Go builds, and `BASELINE` adds another `dist`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:http';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';

import { freePort } from '../../../test/support/free-port.js';
import { startProduct } from '../../h2spec/product.js';
import { makeClock, policyFor } from '../../time-series/gateway.js';
import { currentPrometheus } from '../../time-series/prometheus-3.js';
import { preparePrometheus } from '../../time-series/prometheus.js';
import { dataEnd, isReady } from '../../time-series/server.js';
import { BUILD } from '../paths.js';
import { residentBytes } from '../process-meter.js';
import { type PanelRequest, requestsAt, samplesUntil } from './panels.js';
import { openResponse } from '../../../test/support/send-request.js';

export const SERIES_REFRESH = 'series-refresh';

const DIRECTORY = path.join(BUILD, SERIES_REFRESH);
const REFRESH_SECONDS = 30;
/** The first hour is not measured. */
const WARM_REFRESHES = 120;
const PHASES = [
  { viewers: 1, refreshes: 40 },
  { viewers: 5, refreshes: 12 },
];
const STALE = 'gateway, maxStaleness: 30s';
/** A browser has six requests open at a time. */
const agent = new Agent({ keepAlive: true, maxSockets: 6 });

interface Lane {
  readonly name: string;
  readonly http: number;
  readonly pid: number;
  stop(): unknown;
}

type Clock = ReturnType<typeof makeClock>;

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

async function startGateway(name: string, { http: port }: Lane, { environment }: Clock): Promise<Lane> {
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
      environment: { ...environment, TRICKSTER_WARM_UP: '0s' },
      dist: name === 'baseline' ? process.env['BASELINE'] : undefined,
    },
  );
  return { ...product, name };
}

/** Returns one table row for each lane. */
async function measurePhase(
  lanes: readonly [Lane, ...Lane[]],
  { viewers, refreshes }: (typeof PHASES)[number],
  advance: (seconds: number) => readonly PanelRequest[],
): Promise<readonly string[]> {
  const [direct] = lanes;
  const totals = lanes.map((lane) => ({ lane, beforeMs: cpuMs(lane), databaseMs: 0, different: 0 }));
  for (let turn = 0; turn < viewers * refreshes; turn++) {
    const requests = advance(REFRESH_SECONDS / viewers);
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
  }
  if (totals.some(({ different }) => different > 0)) process.exitCode = 1;
  const directMs = totals[0]?.databaseMs ?? NaN;
  return totals.map(({ lane, beforeMs, databaseMs, different }) => {
    const ownMs = lane === direct ? 0 : cpuMs(lane) - beforeMs;
    const shares = [databaseMs, ownMs, databaseMs + ownMs].map(
      (ms) => `${((100 * ms) / directMs).toFixed(0)}%`,
    );
    const eachMs = ((databaseMs + ownMs) / (viewers * refreshes)).toFixed(0);
    const memory = lane === direct ? '' : (residentBytes(lane.pid) / 2 ** 20).toFixed(0);
    return `| ${[viewers, lane.name, ...shares, eachMs, memory, different].join(' | ')} |`;
  });
}

export async function measureRefresh(): Promise<void> {
  const [program, http, end] = [await currentPrometheus(), await freePort(), dataEnd()];
  const [, ...parameters] = preparePrometheus(path.join(DIRECTORY, 'prometheus'), http, samplesUntil(end));
  // Compacting the generated blocks would count as the work of queries.
  const server = spawn(program, [...parameters, '--storage.tsdb.max-block-duration=2h'], {
    stdio: 'inherit',
  });
  const direct = { name: 'direct', http, pid: server.pid ?? 0, stop: () => server.kill('SIGKILL') };
  const gateways: Lane[] = [];
  const clock = makeClock(DIRECTORY);
  let now = end - 1.5 * 3600 + 7.125;
  const advance = (seconds: number): readonly PanelRequest[] => {
    clock.set((now += seconds));
    return requestsAt(now);
  };
  try {
    clock.set(now);
    await isReady(`http://127.0.0.1:${http}/-/ready`);
    for (const name of [...(process.env['BASELINE'] ? ['baseline'] : []), 'gateway', STALE])
      gateways.push(await startGateway(name, direct, clock));
    for (let refresh = 0; refresh < WARM_REFRESHES; refresh++) {
      const requests = advance(REFRESH_SECONDS);
      for (const lane of gateways) await Promise.all(requests.map((one) => send(lane, one, 0)));
    }
    const [version = ''] = execFileSync(program, ['--version'], { encoding: 'utf8' }).split(' (');
    const lines = [
      `CPU time as a share of going direct (${version})\n`,
      '| Viewers | Lane | Prometheus | Gateway | Sum | ms per refresh | Gateway MiB | Different responses |',
      '| --: | --- | --: | --: | --: | --: | --: | --: |',
    ];
    for (const phase of PHASES) lines.push(...(await measurePhase([direct, ...gateways], phase, advance)));
    writeFileSync(`${DIRECTORY}.md`, `${lines.join('\n')}\n`);
    console.log(lines.join('\n'));
  } finally {
    agent.destroy();
    await Promise.all([direct, ...gateways].map((lane) => lane.stop()));
  }
}
