import { backendPortOf, type RequestKey, type UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { hashText } from '../../../shared/util/hash.js';
import { perObject } from '../../../shared/util/lazy.js';
import { addressOf, backendIdentities } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { Affinity, BackendChoice, BackendEntry } from '../../pipeline/exchange/exchange.js';
import type { BalancingSubject } from '../../pipeline/exchange/backend/upstream.js';
import { highest, highestByWeight } from './rendezvous.js';
import { hashOf } from './request-key.js';

interface KeyedEntry {
  readonly hash: number;
  readonly weight: number;
  readonly entry: BackendEntry;
}

/** Maps equal keys to the same backend. Across all keys, each backend gets the share of its weight. */
export class KeyedBackends implements BackendChoice {
  readonly entries: readonly BackendEntry[];
  readonly #key: RequestKey;
  readonly #members: readonly KeyedEntry[];

  constructor(entries: readonly BackendEntry[], key: RequestKey) {
    this.entries = entries;
    this.#key = key;
    const names = backendIdentities(entries.map(({ upstream }) => upstream?.key));
    this.#members = entries.map((entry, index) => ({
      hash: hashText(names[index] ?? '', 3),
      weight: entry.weight,
      entry,
    }));
  }

  next(subject: BalancingSubject, isCandidate?: (entry: BackendEntry) => boolean): BackendEntry | undefined {
    const members = isCandidate ? this.#members.filter(({ entry }) => isCandidate(entry)) : this.#members;
    return highestByWeight(members, hashOf(subject, this.#key))?.entry;
  }
}

const rankedOf = perObject((endpoints: readonly UpstreamEndpoint[]) =>
  endpoints
    .filter(({ isLeaving }) => !isLeaving)
    .map(addressOf)
    .map((name) => ({ name, hash: hashText(name) })),
);

/** Maps a key to a backend by weight unless one is given, and to one of its ready endpoints. Every rule, worker and replica gets the same result. */
export function endpointByKey(
  entries: readonly BackendEntry[],
): (key: number, backend?: BackendEntry) => ReturnType<Affinity['find']> {
  const members = entries.map((entry) => ({
    entry,
    weight: entry.weight,
    hash: hashText(backendPortOf(entry.upstream?.key ?? '')),
  }));
  return (key, backend = highestByWeight(members, key)?.entry) => {
    const endpoint = highest(rankedOf(backend?.upstream?.endpoints ?? []), key)?.name;
    return backend && { backend, endpoint };
  };
}
