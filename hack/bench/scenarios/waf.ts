import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Contender } from '../contenders/contender.js';
import type { LoadResult } from '../load/load-result.js';
import { openLoop } from '../load/native.js';
import { wrk } from '../load/wrk.js';
import { BUILD } from '../paths.js';
import { type Lane, lanes, type Scenario } from '../scenario.js';

/** Requests for this host pass the Core Rule Set. Those for `bench.test` do not. */
const FIREWALLED = 'Host: waf.bench.test';
const QUERY = '/1k?q=red+shoes&page=2';
const OTHER_ROUTE = { path: '/1k', connections: 16, rate: 2_000 };

/** wrk sends its own headers only without a script, so these requests name theirs. */
function script(name: string, lines: readonly string[] = []): string {
  mkdirSync(BUILD, { recursive: true });
  const file = path.join(BUILD, `${name}.lua`);
  writeFileSync(
    `${file}.part`,
    ['wrk.headers["User-Agent"] = "Mozilla/5.0"', 'wrk.headers["Accept"] = "*/*"', ...lines].join('\n'),
  );
  // The wrk of another lane may be reading the file, and would send plain GETs if it found it empty.
  renameSync(`${file}.part`, file);
  return file;
}

function get({ http }: Contender, seconds: number, target: string, host = FIREWALLED): Promise<LoadResult> {
  const url = `http://127.0.0.1:${http}${target}`;
  return wrk({ url, connections: 16, seconds, headers: [host], script: script('waf-get') });
}

function postJson({ http }: Contender, seconds: number): Promise<LoadResult> {
  const fields = Array.from({ length: 20 }, (_, index) => [
    `field${index}`,
    `some plain words of item ${index}`,
  ]);
  const file = script('waf-json', [
    'wrk.method = "POST"',
    'wrk.headers["Content-Type"] = "application/json"',
    `wrk.body = '${JSON.stringify(Object.fromEntries(fields))}'`,
  ]);
  return wrk({
    url: `http://127.0.0.1:${http}/1k`,
    connections: 16,
    seconds,
    headers: [FIREWALLED],
    script: file,
  });
}

function otherRoute({ http, origin }: Contender, seconds: number): Promise<LoadResult> {
  return openLoop({ ...OTHER_ROUTE, origin, port: http, seconds });
}

/** The latency of a route without a firewall, while clients of another route keep the firewall busy. */
async function whileSaturated(contender: Contender, seconds: number): Promise<LoadResult> {
  const flood = get(contender, seconds + 1, QUERY);
  await wait(300);
  const [result] = await Promise.all([otherRoute(contender, seconds), flood]);
  return result;
}

const lane = (name: string, load: Lane['load']): Lane => ({ name, contender: 'trickster', load });

export const waf: readonly Scenario[] = [
  {
    name: 'waf-get',
    title: 'Core Rule Set, GET with two arguments',
    measure: 'cpu',
    traffic: 'waf',
    leastWarmSeconds: 15,
    lanes: lanes(['trickster', 'nginx'], (contender, seconds) => get(contender, seconds, QUERY)),
  },
  {
    name: 'waf-json',
    title: 'Core Rule Set, POST of JSON with 20 fields',
    measure: 'cpu',
    traffic: 'waf',
    leastWarmSeconds: 15,
    lanes: lanes(['trickster', 'nginx'], postJson),
  },
  {
    name: 'waf-hit',
    title: 'cache hit of 1 KB with and without the firewall',
    measure: 'cpu',
    traffic: 'waf',
    lanes: [
      ...lanes(['trickster', 'nginx'], (contender, seconds) => get(contender, seconds, '/c/1k')),
      lane('trickster without firewall', (contender, seconds) =>
        get(contender, seconds, '/c/1k', 'Host: bench.test'),
      ),
    ],
  },
  {
    name: 'waf-saturated',
    title: 'p99 of another route at 2,000 requests per second while the firewall is saturated',
    measure: 'p99',
    traffic: 'waf',
    leastRounds: 9,
    lanes: [...lanes(['trickster', 'nginx'], whileSaturated), lane('trickster, firewall idle', otherRoute)],
  },
];
