/**
 * A gateway with a disk cache that reports its port and serves until it is killed. Each fetch from its
 * backend returns a new version.
 */
import { CachingPool } from '../caching-pool.js';
import { versionedBody } from './versioned-body.js';

const [folder = '', first = ''] = process.argv.slice(2);
let version = Number(first);
const pool = new CachingPool({
  workers: 2,
  // Less than all responses take together, so that files are read as well as written.
  maxSizeBytes: 4 * 1024 * 1024,
  tier: { provider: 'filesystem', folder, maxSizeBytes: 64 * 1024 * 1024, readTimeoutMs: 5_000 },
  origin: ({ url = '' }, response) => {
    version++;
    response.writeHead(200, { 'cache-control': 'max-age=600', etag: `"${String(version)}"` });
    response.end(versionedBody(url, version));
  },
});
await pool.start();
process.stdout.write(`${String(pool.port)}\n`);
