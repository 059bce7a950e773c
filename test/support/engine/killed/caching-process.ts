/**
 * A gateway with a second tier that reports its port and serves until it is killed. Each fetch from its
 * backend returns a new version, unless the first version is `steady`. The backend never responds to a path that starts with `/hanging`.
 */
import type { TierOptions } from '../../../../src/engine/cache/tiers/tier-options.js';
import { CachingPool } from '../caching-pool.js';
import { versionedBody } from './versioned-body.js';

const [tier = '', first = '0', policy = '{}'] = process.argv.slice(2);
const steady = first === 'steady' ? new Map<string, number>() : undefined;
let latest = steady ? 0 : Number(first);
const pool = new CachingPool({
  workers: 2,
  // Less than all responses take together, so that files are read as well as written.
  maxSizeBytes: 4 * 1024 * 1024,
  tier: JSON.parse(tier) as TierOptions,
  policy: JSON.parse(policy) as object,
  origin: ({ url = '' }, response) => {
    if (url.startsWith('/hanging')) return;
    const version = steady?.get(url) ?? ++latest;
    steady?.set(url, version);
    const body = versionedBody(url, version);
    const headers = { 'cache-control': 'max-age=600', etag: `"${String(version)}"` };
    response.writeHead(200, { ...headers, ...(version % 2 === 0 && { 'content-length': body.length }) });
    response.end(body);
  },
});
await pool.start();
process.stdout.write(`${String(pool.port)}\n`);
