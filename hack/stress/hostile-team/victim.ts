/** The other team, in a thread of its own so that the load generator does not delay it: its backend and its clients. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

import { type Ports, VICTIM_USERS } from './manifests.js';
import { send, type Sending } from './send.js';

export interface VictimReport {
  readonly requests: number;
  readonly failures: readonly string[];
  /** Of the plain, cached and mirrored requests. */
  readonly p99Ms: number;
  readonly slowestSignInMs: number;
  readonly lostMirrors: number;
}

const INTERVAL_MS = 10;
const SIGN_IN_EVERY = 50;
const ROUTES = ['plain', 'cached', 'mirrored'];

const ports = workerData as Ports;
let mirroredArrivals = 0;
let users = 0;

const backend = createServer(({ headers }, response) => {
  if (headers.host === 'mirrored.victim.test') mirroredArrivals++;
  response.setHeader('cache-control', 'max-age=600').end('fine');
});
await once(backend.listen(ports.victim, '127.0.0.1'), 'listening');

async function timed(
  route: string,
  sending?: Sending,
): Promise<{ route: string; ms: number; status: number | string }> {
  const startedAt = performance.now();
  const status = await send(ports.gateway, `${route}.victim.test`, sending);
  return { route, status, ms: performance.now() - startedAt };
}

/** Another user each time, so that the password is really hashed. */
function signIn(): ReturnType<typeof timed> {
  return timed('private', {
    headers: { authorization: `Basic ${btoa(`user${users++ % VICTIM_USERS}:right`)}` },
  });
}

/** An open loop: a slow response does not delay the next request. */
async function measure(seconds: number): Promise<VictimReport> {
  const sent: ReturnType<typeof timed>[] = [];
  mirroredArrivals = 0;
  const end = performance.now() + seconds * 1000;
  while (performance.now() < end) {
    sent.push(
      sent.length % SIGN_IN_EVERY === 0 ? signIn() : timed(ROUTES[sent.length % ROUTES.length] ?? ''),
    );
    await wait(INTERVAL_MS);
  }
  const results = await Promise.all(sent);
  await wait(1_000);
  const times = results.flatMap(({ route, ms }) => (route === 'private' ? [] : [ms])).sort((a, b) => a - b);
  return {
    requests: results.length,
    failures: results.flatMap(({ route, status }) => (status === 200 ? [] : [`${route}: ${status}`])),
    p99Ms: times[Math.floor(times.length * 0.99)] ?? 0,
    slowestSignInMs: Math.max(...results.map(({ route, ms }) => (route === 'private' ? ms : 0))),
    lostMirrors: 2 * results.filter(({ route }) => route === 'mirrored').length - mirroredArrivals,
  };
}

parentPort?.on('message', (seconds: number) => {
  void measure(seconds).then((report) => {
    parentPort?.postMessage(report);
  });
});
