import { hash } from 'node:crypto';

import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { fnv1a } from '../../../shared/util/hash.js';
import { cacheUriOf, keyPart } from '../../cache/keys/cache-keys.js';
import type { ClientQuery } from './client-query.js';

const MAX_QUERIES = 1000;
/** The limits for the headers that are remembered for one query, and for those that one reason names. */
const MAX_HEADERS = 32;
const MAX_NAME_LENGTH = 64;
const MAX_NAMED = 3;

/** Finds the headers that keep one caller's identical queries apart, so that `cache` can name them. */
export class HeaderMisses {
  /** For each query and caller, a hash of each header at its last miss. The values may be secret. */
  readonly #last = new BoundedMap<ReadonlyMap<string, number>>(MAX_QUERIES);

  /** Called when nothing is stored for a query. */
  record({ exchange, plan, permit }: ClientQuery, query: string, nowMs: number): void {
    if (permit.isReload) return;
    const { tenant } = permit;
    const [uri = ''] = cacheUriOf(exchange).split('?', 1);
    const key = hash('sha256', [plan.owner, uri, query, tenant.callerKey].map(keyPart).join(''), 'base64url');
    const hashes = new Map<string, number>();
    for (const [name, value] of tenant.headers.slice(0, MAX_HEADERS))
      if (name.length <= MAX_NAME_LENGTH) hashes.set(name, fnv1a(`${String(hashes.get(name))}:${value}`));
    const before = this.#last.get(key);
    this.#last.set(key, hashes);
    if (!before) return;
    const names = [...new Set([...hashes.keys(), ...before.keys()])]
      .filter((name) => hashes.get(name) !== before.get(name))
      .slice(0, MAX_NAMED);
    if (names.length > 0)
      plan.misses.record(uri, `fwd=vary-miss; detail=header-${names.join(',')}`, nowMs, plan.namespace);
  }
}
