import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { fnv1a } from '../../../shared/util/hash.js';
import { type ClientQuery, identityOf } from './client-query.js';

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
  record(client: ClientQuery, query: string, nowMs: number): void {
    const { tenant, plan } = client;
    const { key, uri } = identityOf({ ...client, tenant: { ...tenant, key: tenant.callerKey } }, query);
    const hashes = new Map<string, number>();
    for (const [name, value] of tenant.headers.slice(0, MAX_HEADERS))
      if (name.length <= MAX_NAME_LENGTH) hashes.set(name, fnv1a(`${String(hashes.get(name))}:${value}`));
    const before = this.#last.get(key);
    this.#last.set(key, hashes);
    if (!before) return;
    const names = [...new Set([...hashes.keys(), ...before.keys()])]
      .filter((name) => hashes.get(name) !== before.get(name))
      .slice(0, MAX_NAMED);
    if (names.length > 0) plan.misses.record(uri, `fwd=vary-miss; detail=header-${names.join(',')}`, nowMs);
  }
}
