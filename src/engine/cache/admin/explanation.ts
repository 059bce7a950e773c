import { createHash } from 'node:crypto';

import type { CachePlan } from '../cache-plan.js';
import type { CacheKey } from '../stores/cache-key.js';

/**
 * More of `X-Trickster-Result` for those who look for the reason of a miss: the word for it, the cache and the key. Requests with
 * one key have one response. Of the key only a digest is shown, for cookies may be part of it.
 */
export function explanationOf(
  { policy: { explain = false, cacheName } }: CachePlan,
  cacheStatus: string,
  key?: CacheKey,
): string {
  if (!explain) return '';
  const reason = /detail=([\w-]+)/.exec(cacheStatus)?.[1] ?? /fwd=([\w-]+)/.exec(cacheStatus)?.[1] ?? 'fresh';
  const digest = key && createHash('sha256').update(key.text).digest('base64url').slice(0, 8);
  return `; reason=${reason}; cache=${cacheName}${digest === undefined ? '' : `; key=${digest}`}`;
}
