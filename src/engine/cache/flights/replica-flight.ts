import type { CacheRequest } from '../cache-request.js';
import { STORED } from './flight-table.js';
import type { Flight } from './flight.js';

interface ReplicaFetch {
  /** Whether memory now holds what makes the fetch unnecessary. */
  readonly isSatisfied: () => boolean;
  readonly fetch: () => void;
}

/**
 * Extends a flight that this thread leads to all replicas that share the second tier. Later, it either calls `fetch` or ends the
 * flight with what another replica has stored. Returns false if the caller should fetch at once.
 */
export function awaitReplicas(
  request: CacheRequest,
  flight: Flight,
  { isSatisfied, fetch }: ReplicaFetch,
): boolean {
  const { store, key, plan, exchange } = request;
  const { below } = store;
  if (below?.isShared !== true) return false;
  const address = { key: key.text, uri: plan.keys.uriOf(exchange) };
  const claiming = below.claim(address, async () => {
    await new Promise((resolve) => {
      if (!below.loadFromTier(address, resolve)) resolve(false);
    });
    return isSatisfied();
  });
  void claiming?.then((end) => {
    if (end === 'found') flight.end(STORED);
    else {
      flight.endReplicaFetch = end;
      fetch();
    }
  });
  return claiming !== undefined;
}
