/**
 * Dashboards that refresh while their data arrives, on time or late. The gateway has its default policy, and a clock
 * that this program sets, so half an hour takes seconds.
 */
import path from 'node:path';

import { type Database, type DatabaseQuery, nameOf, type Window } from './database.js';
import { makeClock, startGateway } from './gateway.js';
import { queryPanels } from './prometheus.js';
import { describeDifference, type Result, sumOf } from './result.js';
import { sendRequest } from './send-request.js';
import type { Server } from './server.js';
import { textOf } from './session.js';

const STEP = 15;
const WINDOW = 3 * 3600;
const MINUTES = 30;
/** From this minute on, every graph must be right. Punctual data must always be. */
const LEARNED_AT = 8;

const FEEDS = [
  { lateMinutes: 0, every: STEP },
  { lateMinutes: 0, every: 300 },
  { lateMinutes: 3, every: STEP },
  { lateMinutes: 10, every: STEP },
] as const;

interface Running {
  readonly database: Database;
  readonly server: Server;
}

class Dashboard {
  readonly result = { passed: 0, failed: 0 };
  readonly name: string;
  readonly running: Running;
  readonly #feed: (typeof FEEDS)[number];
  readonly #series: string;
  #writtenTo: number;
  #wrong = 0;
  #fetchedSteps = 0;

  constructor(running: Running, feed: (typeof FEEDS)[number], start: number) {
    this.running = running;
    this.#feed = feed;
    this.#series = `live_${String(feed.lateMinutes)}_${String(feed.every)}`;
    this.name = `${nameOf(running.database)}-${this.#series.replaceAll('_', '-')}`;
    this.#writtenTo = start - 1800;
  }

  async refresh(gateway: number, now: number, minute: number): Promise<void> {
    const { database, server } = this.running;
    const { lateMinutes } = this.#feed;
    await this.#writeUntil(now - lateMinutes * 60);
    const query = queryOf(database, this.#series, {
      fromMs: (now - WINDOW) * 1000,
      toMs: now * 1000,
      stepMs: STEP * 1000,
    });
    const [own, ours] = await Promise.all([
      sendRequest(server.port, query),
      sendRequest(gateway, query, { host: `${this.name}.test` }),
    ]);
    const ranges = [...ours.result.matchAll(/(\d+)-(\d+)/g)].map(
      ([, from, to]) => (Number(to) - Number(from)) / 1000 + STEP,
    );
    if (minute > 0)
      this.#fetchedSteps +=
        (ours.result.includes('proxy-only') ? WINDOW : ranges.reduce((a, b) => a + b, 0)) / STEP;
    const texts = { ours: textOf(database, query, ours), own: textOf(database, query, own) };
    const isSame = texts.ours === texts.own && own.status === 200 && own.body.length > 50;
    if (!isSame) this.#wrong += 1;
    if (lateMinutes > 0 && minute < LEARNED_AT) return;
    this.result[isSame ? 'passed' : 'failed'] += 1;
    if (!isSame) describeDifference(query, { ...texts, result: `minute ${String(minute)}; ${ours.result}` });
  }

  async #writeUntil(end: number): Promise<void> {
    const { database, server } = this.running;
    const { every } = this.#feed;
    const seconds: number[] = [];
    while (this.#writtenTo + every <= end) seconds.push((this.#writtenTo += every));
    if (seconds.length > 0) await database.write?.(server.port, this.#series, seconds);
  }

  toString(): string {
    const { lateMinutes, every } = this.#feed;
    const share = (100 * this.#fetchedSteps) / ((MINUTES * WINDOW) / STEP);
    return `${nameOf(this.running.database)}, a sample every ${String(every)} s, ${String(lateMinutes)} min late: ${String(this.#wrong)} of ${String(MINUTES)} refreshes differed, ${share.toFixed(1)} % of the steps fetched`;
  }
}

function queryOf({ provider }: Database, series: string, window: Window): DatabaseQuery {
  const [from, to] = [String(window.fromMs / 1000), String(window.toMs / 1000)];
  const q = `SELECT sum(v) FROM ${series} WHERE time >= ${from}s AND time < ${to}s GROUP BY time(${String(STEP)}s)`;
  if (provider === 'influxdb')
    return { path: `/query?${new URLSearchParams({ db: 'lab', epoch: 's', q }).toString()}` };
  const [range] = provider === 'prometheus' ? queryPanels([series], window) : [];
  const bucket = `intDiv(toUInt32(ts), ${String(STEP)}) * ${String(STEP)}`;
  const body = `SELECT ${bucket} AS t, sum(v) FROM ${series} WHERE ts >= toDateTime(${from}) AND ts < toDateTime(${to}) GROUP BY t ORDER BY t`;
  return range ?? { path: '/', body };
}

export async function compareLateData(directory: string, servers: readonly Running[]): Promise<Result> {
  const writable = servers.filter(({ database }) => database.write);
  if (writable.length === 0) return sumOf([]);
  const start = Math.max(...writable.map(({ server }) => server.end)) + 1200;
  const dashboards = writable.flatMap((running) => FEEDS.map((feed) => new Dashboard(running, feed, start)));
  const clock = makeClock(directory);
  clock.set(start);
  const gateway = await startGateway(
    path.join(directory, 'product'),
    dashboards.map(({ name, running }) => ({
      name,
      provider: running.database.provider,
      port: running.server.port,
    })),
    clock.environment,
  );
  for (let minute = 0; minute <= MINUTES; minute++) {
    clock.set(start + minute * 60);
    await Promise.all(
      dashboards.map((dashboard) => dashboard.refresh(gateway.http, start + minute * 60, minute)),
    );
  }
  await gateway.stop();
  console.log(dashboards.join('\n'));
  return sumOf(dashboards.map(({ result }) => result));
}
