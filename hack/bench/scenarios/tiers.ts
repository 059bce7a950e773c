import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Pool } from 'undici';
import { wrk } from '../load/wrk.js';
import { BUILD } from '../paths.js';
import { lanes, type Lane, type Scenario } from '../scenario.js';

const OBJECTS = 10_000;
const ITEM = '/image/100000/';
const FILLING_CLIENTS = 8;
const CACHES = ['trickster', 'nginx'] as const;

/** Requests each path twice through every contender: to store it, and to load its description from disk. */
export function fill(count: number, prefix: string, isSecure = false): NonNullable<Scenario['prepare']> {
  return async (contenders) => {
    for (const { http, https } of contenders.values()) {
      const origin = isSecure ? `https://127.0.0.1:${https}` : `http://127.0.0.1:${http}`;
      const pool = new Pool(origin, { connect: { rejectUnauthorized: false } });
      let next = 0;
      const client = async (): Promise<void> => {
        while (next < 2 * count)
          await (
            await pool.request({ method: 'GET', path: `${prefix}${next++ % count}` })
          ).body.arrayBuffer();
      };
      await Promise.all(Array.from({ length: FILLING_CLIENTS }, client));
      await pool.close();
    }
  };
}

/** Random requests for the objects that `fill` has stored. */
export function spread(
  count: number,
  prefix: string,
  { connections = 32, isSecure = false } = {},
): Lane['load'] {
  return ({ http, https, name }, seconds) => {
    const script = path.join(BUILD, `tiers-${name}.lua`);
    writeFileSync(
      script,
      `function request() return wrk.format("GET", "${prefix}" .. math.random(0, ${count - 1})) end`,
    );
    const url = isSecure ? `https://127.0.0.1:${https}` : `http://127.0.0.1:${http}`;
    return wrk({ url, connections, seconds, script });
  };
}

const disk = { measure: 'cpu', traffic: 'site', tier: 'filesystem' } as const;

/** Workloads that do not fit a memory cache of 128 MiB. nginx serves all of them from its files. */
export const tiers: readonly Scenario[] = [
  {
    ...disk,
    name: 'disk-100k',
    title: '1 GB of 100 KB objects on disk',
    prepare: fill(OBJECTS, ITEM),
    lanes: lanes(CACHES, spread(OBJECTS, ITEM)),
  },
  {
    ...disk,
    name: 'disk-100k-tls',
    title: '1 GB of 100 KB objects on disk, over TLS',
    prepare: fill(OBJECTS, ITEM, true),
    lanes: lanes(CACHES, spread(OBJECTS, ITEM, { isSecure: true })),
  },
  {
    ...disk,
    name: 'disk-2m',
    title: 'hit of 2 MB, with a disk tier',
    prepare: fill(1, '/image/2000000/'),
    lanes: lanes(CACHES, spread(1, '/image/2000000/', { connections: 16 })),
  },
  {
    ...disk,
    name: 'disk-50m',
    title: 'download of 50 MB from disk',
    // At about 30 requests per second, V8 needs this long to optimize the request path.
    leastWarmSeconds: 30,
    prepare: fill(1, '/image/50000000/'),
    lanes: lanes(CACHES, spread(1, '/image/50000000/', { connections: 4 })),
  },
];
