import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { h2load } from '../load/h2load.js';
import { wrk } from '../load/wrk.js';
import { BUILD } from '../paths.js';
import { lanes, type Lane, type Scenario } from '../scenario.js';

const CONNECTIONS = 32;
const CACHES = ['trickster', 'nginx', 'varnish'] as const;

/** The path and size in bytes of each resource of a page. */
const PAGE = [
  ...[60_000, 30_000, 200_000, 8_000, 2_000].map((bytes) => `/text/${bytes}/`),
  ...[1_000, 3_000, 5_000, 10_000, 15_000, 20_000, 40_000, 80_000, 150_000].map(
    (bytes) => `/image/${bytes}/`,
  ),
];

const compressed =
  (target: string): Lane['load'] =>
  ({ http }, seconds) =>
    wrk({ url: `http://127.0.0.1:${http}${target}`, connections: CONNECTIONS, seconds });

/** An `item` that is new for every request. */
export const UNIQUE = 'run .. "-" .. count';

/** `item` and `bytes` are Lua expressions for the name and size of an object. */
export function items(item: string, bytes = '20000'): Lane['load'] {
  let runs = 0;
  return ({ http, name }, seconds) => {
    const script = path.join(BUILD, `site-${name}.lua`);
    writeFileSync(
      script,
      `local run, count = ${++runs}, 0
       math.randomseed(run)
       function request()
         count = count + 1
         return wrk.format("GET", "/text/" .. ${bytes} .. "/" .. ${item})
       end`,
    );
    return wrk({ url: `http://127.0.0.1:${http}`, connections: CONNECTIONS, seconds, script });
  };
}

const zipf = items('math.floor(50000 ^ math.random())');

const pageLoad: Lane['load'] = ({ https }, seconds) =>
  h2load({
    url: PAGE.map((target) => `https://127.0.0.1:${https}${target}`),
    connections: 8,
    streams: PAGE.length,
    seconds,
    headers: ['accept-encoding: gzip, deflate'],
  });

const common = { measure: 'cpu', traffic: 'site' } as const;

/** The workloads of a web site behind a cache of 128 MiB. */
export const site: readonly Scenario[] = [
  {
    ...common,
    name: 'site-gzip-hit',
    title: 'hit on 60 KB of text, client accepts gzip',
    lanes: lanes(CACHES, compressed('/text/60000/')),
  },
  {
    ...common,
    name: 'site-zipf',
    title: 'Zipf over 50,000 objects of 20 KB, with eviction',
    lanes: lanes(CACHES, zipf),
  },
  {
    ...common,
    name: 'site-miss',
    title: 'every request is a miss that is stored, 20 KB',
    lanes: lanes(CACHES, items(UNIQUE)),
  },
  {
    ...common,
    name: 'site-miss-sizes',
    title: 'every request is a miss that is stored, 2 to 100 KB',
    lanes: lanes(CACHES, items(UNIQUE, '2000 * math.floor(51 ^ math.random())')),
  },
  {
    ...common,
    name: 'site-page',
    title: 'page load over TLS and HTTP/2: 14 cached resources of 1 to 200 KB, text compressed',
    lanes: lanes(['trickster', 'nginx'], pageLoad),
  },
  {
    ...common,
    name: 'site-gzip-proxy',
    title: '60 KB of text compressed with gzip, not cached',
    lanes: lanes(['trickster', 'nginx'], compressed('/plain/60000/')),
  },
  {
    ...common,
    name: 'site-zipf-2',
    title: 'Zipf over 50,000 objects of 20 KB, two workers on both cores',
    workers: 2,
    // Each worker compiles its own code.
    leastWarmSeconds: 12,
    lanes: lanes(CACHES, zipf),
  },
];
