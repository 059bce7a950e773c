/**
 * Sends the same steady traffic through the gateway, nginx and HAProxy to four pods, while up to two of them fail in a
 * seeded order. Run it with `make chaos`, which gives it a network namespace.
 */
import { Agent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { requestSite } from '../../../test/support/app/endpoint-sites.js';
import { Dice } from '../../../test/support/seeded-random.js';
import { TemporaryDirectory } from '../../../test/support/temporary-directory.js';
import { until } from '../../../test/support/until.js';
import { type Fault, FAULTS, Pod, prepareNetwork } from './pod.js';
import { type Proxy, SITE, startHaproxy, startNginx, startTrickster } from './proxies.js';

const SEED = Number(process.env['STRESS_SEED'] ?? 1);
/** Each round has every fault once. */
const ROUNDS = Number(process.env['CHAOS_ROUNDS'] ?? 1);
const LONGEST_FAULT_MS = Number(process.env['CHAOS_FAULT_MS'] ?? 3_000);
const SHORTEST_FAULT_MS = 2_000;
/** The time between two requests to each proxy. */
const PACE_MS = 12;
const POST_PERCENT = 30;
const PATIENCE_MS = 20_000;
const RECOVERY_MS = 30_000;
/**
 * Every proxy loses the POSTs that a pod receives before its fault shows, about one in a round. A peer can lose none by
 * chance, so up to this many always pass. Above that, there is no margin.
 */
const CHANCE_LOSSES = 4;

interface Lane {
  readonly proxy: Proxy;
  readonly agent: Agent;
  readonly lost: { GET: number; POST: number };
}

prepareNetwork();

/** How often each POST has reached a pod, by path. */
const posts = new Map<string, number>();
/** The fault of the pod that each POST has reached, by path. */
const faultOf = new Map<string, Fault>();
let startedPods = 0;

async function startPod(): Promise<Pod> {
  const pod = new Pod(`127.1.${startedPods >> 7}.${1 + (startedPods++ & 127)}`, (path, fault) => {
    if (!path.startsWith('/POST/')) return;
    posts.set(path, (posts.get(path) ?? 0) + 1);
    if (fault) faultOf.set(path, fault);
  });
  await pod.start();
  return pod;
}

const pods = await Promise.all([startPod(), startPod(), startPod(), startPod()]);
const addresses = (): readonly string[] => pods.map(({ address }) => address);
const directory = new TemporaryDirectory();
const laneOf = (proxy: Proxy): Lane => ({
  proxy,
  agent: new Agent({ keepAlive: true }),
  lost: { GET: 0, POST: 0 },
});
const ours = laneOf(await startTrickster(8000, addresses()));
const peers = [
  startNginx(8001, addresses(), directory, 0),
  startNginx(8002, addresses(), directory, 1),
  startHaproxy(8003, addresses(), directory),
].map(laneOf);
const lanes = [ours, ...peers];

function send(
  { proxy: { port }, agent }: Lane,
  method: 'GET' | 'POST',
  id: number,
): ReturnType<typeof requestSite> {
  const request = { port, agent, name: SITE, path: `/${method}/${port}/${id}`, patienceMs: PATIENCE_MS };
  return requestSite(method === 'POST' ? { ...request, body: 'an order' } : request);
}

/** Requests do not wait for each other, so a proxy gains nothing by being slow. Returns their number for each proxy. */
async function sendTraffic(signal: AbortSignal): Promise<number> {
  const dice = new Dice(SEED);
  const requests: Promise<unknown>[] = [];
  while (!signal.aborted) {
    const method = dice.chance(POST_PERCENT) ? 'POST' : 'GET';
    const id = requests.length;
    const outcomes = lanes.map(async (lane) => {
      if ((await send(lane, method, id)).status !== 200) lane.lost[method]++;
    });
    requests.push(Promise.all(outcomes));
    await sleep(PACE_MS);
  }
  await Promise.all(requests);
  return requests.length;
}

/** Breaks one of two pods at a time. A replaced pod stays listed for the whole fault, as with a lagging EndpointSlice. */
async function breakPods(first: number, faults: readonly Fault[], dice: Dice): Promise<void> {
  for (const fault of faults) {
    const index = first + 2 * dice.roll(2);
    await sleep(250 + dice.roll(500));
    pods[index]?.fail(fault);
    await sleep(SHORTEST_FAULT_MS + dice.roll(LONGEST_FAULT_MS - SHORTEST_FAULT_MS));
    if (fault === 'replace') {
      pods[index] = await startPod();
      for (const { proxy } of lanes) await proxy.setEndpoints(addresses());
    } else await pods[index]?.recover();
  }
}

function shuffledFaults(dice: Dice): readonly Fault[] {
  const left = [...FAULTS];
  return FAULTS.flatMap(() => left.splice(dice.roll(left.length), 1));
}

/** Whether consecutive requests reach every pod. */
async function isEvenlySpread(): Promise<boolean> {
  const served: string[] = [];
  while (served.length < 2 * pods.length) served.push((await send(ours, 'GET', -1)).body);
  return addresses().every((address) => served.filter((one) => one === address).length === 2);
}

/** The POSTs that a proxy has sent to pods that could not respond. */
function causesOf({ port }: Proxy): string {
  const met = [...faultOf].filter(([path]) => path.startsWith(`/POST/${port}/`));
  return ['reset', 'hang', 'drop']
    .map((cause) => `${cause} ${met.filter(([, fault]) => fault === cause).length}`)
    .join(', ');
}

async function runChecks(): Promise<readonly (readonly [string, boolean])[]> {
  for (const lane of lanes) await until(async () => (await send(lane, 'GET', -1)).status === 200, 50);
  const dice = new Dice(SEED + 1);
  const faults = Array.from({ length: ROUNDS }, () => shuffledFaults(dice)).flat();
  const end = new AbortController();
  const traffic = sendTraffic(end.signal);
  await Promise.all(
    [0, 1].map((first) =>
      breakPods(
        first,
        faults.filter((_, at) => at % 2 === first),
        new Dice(SEED + 2 + first),
      ),
    ),
  );
  end.abort();
  const recoveredAt = performance.now();
  console.log(`seed ${SEED}: ${faults.length} faults, ${await traffic} requests to each proxy`);
  for (const { proxy, lost } of lanes)
    console.log(`${proxy.name.padEnd(20)} lost ${lost.GET} GET, ${lost.POST} POST (${causesOf(proxy)})`);
  await until(isEvenlySpread, 100, 2 * RECOVERY_MS);
  const recoveryMs = Math.round(performance.now() - recoveredAt);
  const best = (count: (lost: Lane['lost']) => number): number =>
    Math.min(...peers.map(({ lost }) => count(lost)));
  const total = ({ GET, POST }: Lane['lost']): number => GET + POST;
  const ownPosts = [...posts].filter(([path]) => path.startsWith(`/POST/${ours.proxy.port}/`));
  return [
    ['the faults cost the peers requests', peers.some(({ lost }) => total(lost) > 0)],
    ['the gateway loses no more GETs than the best peer', ours.lost.GET <= best(({ GET }) => GET)],
    [
      `the gateway loses no more requests than the best peer, or at most ${CHANCE_LOSSES}`,
      total(ours.lost) <= Math.max(best(total), CHANCE_LOSSES),
    ],
    [
      `none of ${ownPosts.length} POSTs reached a pod twice`,
      ownPosts.length > 0 && ownPosts.every(([, count]) => count === 1),
    ],
    [`every pod has its share again after ${recoveryMs} ms`, recoveryMs <= RECOVERY_MS],
  ];
}

try {
  const checks = await runChecks();
  for (const [title, isPassed] of checks) console.log(`${isPassed ? 'ok  ' : 'FAIL'} ${title}`);
  const failed = checks.filter(([, isPassed]) => !isPassed).length;
  console.log(`${checks.length - failed} passed, ${failed} failed`);
  process.exitCode = failed > 0 ? 1 : 0;
} finally {
  for (const { agent } of lanes) agent.destroy();
  for (const pod of pods) pod.stop();
  await Promise.all(lanes.map(({ proxy }) => proxy.stop()));
  directory.remove();
}
