/**
 * How often replicas that share Redis fetch what all of them need, and how long failures delay them. With `BASELINE`, half of
 * them run that build.
 */
import assert from 'node:assert/strict';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { modelResponse } from '../../../test/support/engine/model-prometheus.js';
import { RedisServer } from '../../../test/support/redis-server.js';
import { until } from '../../../test/support/until.js';
import { Gateway } from '../../apps/support/gateway.js';
import type { TestRun } from '../../apps/support/test-run.js';
import { cachedBackend, isHit, send } from './cached-backend.js';

const REPLICAS = 8;
const OBJECTS = 5;
/** That of an instant query. */
const LIFETIME_MS = 5_000;
const LIFETIMES = 6;
const BACKEND_MS = 200;
const PAUSE_MS = 250;
const HANG_SECONDS = 20;
const THEN = 1_700_000_100;
const SLICE = 'x'.repeat(1024 * 1024);

/** The request for an object during a lifetime. A range query gets 10 more steps with each lifetime. */
const KINDS: Readonly<Record<string, (name: string, lifetime: number) => string>> = {
  objects: (name) => `/page/${name}`,
  slices: (name) => `/film/${name}`,
  'instant queries': (name) => `/api/v1/query?query=${name}`,
  'range queries': (name, lifetime) =>
    `/api/v1/query_range?query=${name}&start=${THEN}&end=${THEN + 150 * (lifetime + 1)}&step=15`,
};

interface Fleet {
  readonly replicas: readonly Gateway[];
  readonly redis: RedisServer;
  /** The target of every backend request. */
  readonly fetched: readonly string[];
  /** While this is set, the backend leaves its responses here instead of sending them. */
  held: (() => void)[] | undefined;
}

function targetsOf(name: string): readonly string[] {
  return Object.values(KINDS).map((targetOf) => targetOf(name, 0));
}

function bodyOf(target: string): string {
  const { pathname, searchParams } = new URL(target, 'http://backend');
  if (pathname.endsWith('/query_range')) return modelResponse(searchParams, Date.now());
  return pathname.startsWith('/film') ? SLICE : JSON.stringify({ status: 'success', data: [pathname] });
}

function respond({ url = '' }: IncomingMessage, response: ServerResponse): void {
  const isSlice = url.startsWith('/film');
  const seconds = url.includes('lasting') ? 3600 : LIFETIME_MS / 1000;
  response.writeHead(isSlice ? 206 : 200, {
    'content-type': 'application/json',
    'cache-control': url.includes('private') ? 'no-store' : `max-age=${seconds}`,
    etag: '"1"',
    ...(isSlice && { 'content-range': `bytes 0-${SLICE.length - 1}/${10 * SLICE.length}` }),
  });
  response.end(bodyOf(url));
}

/** Checks the body, and returns whether it was a hit. */
async function request(replica: Gateway, target: string): Promise<boolean> {
  const isSlice = target.startsWith('/film');
  const response = await send(replica, target, { headers: isSlice ? { range: 'bytes=0-99' } : {} });
  assert.equal(await text(response), isSlice ? SLICE.slice(0, 100) : bodyOf(target));
  return isHit(response);
}

/** Waits until `to` gets hits for what `from` has fetched, and then loses one to an unsafe request at `from`. */
async function expectSharing(from: Gateway, to: Gateway): Promise<void> {
  let target = '';
  await until(async () => {
    target = `/probe/lasting-${performance.now()}`;
    await request(from, target);
    await sleep(100);
    return request(to, target);
  });
  await text(await send(from, target, { method: 'PUT' }));
  await until(async () => !(await request(to, target)));
}

async function startFleet(run: TestRun): Promise<Fleet> {
  const redis = await RedisServer.start();
  run.onClose(() => redis.stop());
  const replicas: Gateway[] = [];
  const fetched: string[] = [];
  const fleet: Fleet = { replicas, redis, fetched, held: undefined };
  const listener = (incoming: IncomingMessage, response: ServerResponse): void => {
    fetched.push(incoming.url ?? '');
    if (fleet.held) fleet.held.push(respond.bind(undefined, incoming, response));
    else setTimeout(respond, BACKEND_MS, incoming, response);
  };
  const cache = { provider: 'redis', redis: { endpoint: `127.0.0.1:${redis.port}` } };
  const setup = await cachedBackend(run, listener, cache);
  for (let index = 0; index < REPLICAS; index++) {
    const build = index % 2 === 1 ? process.env['BASELINE'] : undefined;
    replicas.push(await Gateway.start(run, { ...setup, build }));
  }
  for (const [index, replica] of replicas.entries())
    await expectSharing(replica, replicas.at(index - 1) ?? replica);
  return fleet;
}

/** Requests each target at each replica at once. Returns when the last response ended, in ms after the call. */
async function slowestOf(replicas: readonly Gateway[], targets: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  await Promise.all(replicas.flatMap((replica) => targets.map((target) => request(replica, target))));
  return Math.round(performance.now() - startedAt);
}

async function measureFetches({ replicas, fetched }: Fleet): Promise<void> {
  // `Date` has whole seconds. A first response late in a second would expire early, and one more lifetime would begin.
  await sleep(2_000 - BACKEND_MS - (Date.now() % 1_000));
  const startedAt = performance.now();
  const lifetime = (): number => Math.floor((performance.now() - startedAt) / LIFETIME_MS);
  const client = async (replica: Gateway, targetOf: (lifetime: number) => string): Promise<void> => {
    while (lifetime() < LIFETIMES) {
      await request(replica, targetOf(lifetime()));
      await sleep(PAUSE_MS);
    }
  };
  const targets = Object.values(KINDS).flatMap((targetOf) =>
    Array.from({ length: OBJECTS }, (_, index) => targetOf.bind(undefined, `object${index}`)),
  );
  await Promise.all(replicas.flatMap((replica) => targets.map((targetOf) => client(replica, targetOf))));
  for (const [kind, targetOf] of Object.entries(KINDS)) {
    const [prefix = ''] = targetOf('NAME', 0).split(/(?<=\?)|NAME/);
    const fetches = fetched.filter((url) => url.startsWith(prefix)).length;
    console.log(`${kind}: ${(fetches / OBJECTS / LIFETIMES).toFixed(2)} fetches per object and lifetime`);
  }
}

async function measureUncacheable({ replicas }: Fleet): Promise<void> {
  const [firstMs, laterMs] = [
    await slowestOf(replicas, ['/private']),
    await slowestOf(replicas, ['/private']),
  ];
  console.log(`uncacheable response: ${firstMs} ms at first, then ${laterMs} ms`);
}

/** The fetches that hang get no response until the measurement is over. */
async function measureHungBackend(fleet: Fleet): Promise<void> {
  const queries = targetsOf('hung').filter((target) => target.startsWith('/api'));
  const waiting: Promise<number>[] = [];
  const held: (() => void)[] = [];
  fleet.held = held;
  for (let second = 0; second < HANG_SECONDS; second++) {
    waiting.push(slowestOf(fleet.replicas, queries));
    await sleep(1_000);
  }
  fleet.held = undefined;
  console.log(
    `queries after a hung backend is healthy again: ${await slowestOf(fleet.replicas, queries)} ms`,
  );
  for (const release of held) release();
  await Promise.all(waiting);
}

/** Kills the first replica. */
async function measureKilledReplica(fleet: Fleet): Promise<void> {
  const [victim, ...others] = fleet.replicas;
  assert.ok(victim);
  const targets = targetsOf('killed');
  const fetches = (): number => fleet.fetched.filter((url) => url.includes('killed')).length;
  fleet.held = [];
  for (const target of targets) request(victim, target).catch(() => undefined);
  await until(() => fetches() === targets.length);
  fleet.held = undefined;
  const [slowestMs] = await Promise.all([slowestOf(others, targets), victim.stop()]);
  console.log(
    `fetching replica killed: ${slowestMs} ms, ${fetches() / targets.length - 1} further fetches per object`,
  );
}

async function measureHungRedis({ replicas: [, ...replicas], redis }: Fleet): Promise<void> {
  const times: number[] = [];
  redis.signal('SIGSTOP');
  for (let round = 0; round < 10; round++) times.push(await slowestOf(replicas, targetsOf(`alone${round}`)));
  redis.signal('SIGCONT');
  console.log(`Redis hangs: ${times.join(', ')} ms`);
}

export async function measureReplicas(run: TestRun): Promise<void> {
  const fleet = await startFleet(run);
  await measureFetches(fleet);
  console.log(`The slowest response, of which the backend takes ${BACKEND_MS} ms:`);
  for (const measure of [measureUncacheable, measureHungBackend, measureKilledReplica, measureHungRedis])
    await measure(fleet);
  for (const replica of fleet.replicas)
    assert.doesNotMatch(replica.log(), /"level":(?:[56]0|"error"|"fatal")/);
}
