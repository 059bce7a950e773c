import { createHash } from 'node:crypto';

import type { CachePlan } from '../cache-plan.js';
import type { CacheKey } from '../stores/cache-key.js';

/**
 * Extra details in `X-Trickster-Result` for debugging a miss: the reason, the cache and the key. Requests
 * with the same key share a response. Only a digest of the key is shown, because cookies may be part of it.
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
