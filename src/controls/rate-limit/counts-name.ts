/**
 * Counts belong to the settings of a limit, whereas its key and its name tell users its position in the policy. Names of
 * counts are stored in Redis, so all releases must derive the same ones.
 */
import { hash } from 'node:crypto';

import type { RateLimit } from './config.js';

const POSITION = /(?<=^rate-limit\/[^/]+\/[^/]+\/)\d+/;

/** Covers everything but the key and the name. Append a new setting only if it is set, so that other digests remain. */
export function settingsDigestOf(limit: RateLimit): Buffer {
  const { keys, requests, windowMs, refillMs, countsBackend, connections, exceptAddresses } = limit;
  const counting = [keys, requests, windowMs, refillMs, countsBackend, connections, exceptAddresses];
  const others = [limit.status, limit.headers, limit.isDetecting, limit.duplicate];
  return hash('sha256', JSON.stringify([...counting, ...others]), 'buffer');
}

/** The key of a limit, with a digest of its settings in place of its position. The configuration file has no positions. */
export function countsNameOf(limit: RateLimit): string {
  return limit.key.replace(POSITION, () => settingsDigestOf(limit).toString('hex', 0, 8));
}
