import type { StoredResponse } from '../stored-response.js';
import { ObjectSets } from '../stores/object-sets.js';
import { expiredAt, isMeant, type Purge, scopeOfTag } from '../stores/purge.js';

const MAX_PURGES = 20_000;
/** The limit for all remembered URLs together. */
const MAX_URL_CHARACTERS = 4 * 1024 * 1024;

/**
 * Records what was purged, and when. Every object loaded from the second tier is checked against this list,
 * so a tier needs no index by tag or host: an object that arrived before a matching purge counts as deleted.
 *
 * A tier deletes the objects of a URI at once, because every unsafe request purges a URI. Such purges are
 * kept here only for objects in transit.
 */
export class PurgeList {
  readonly #capacity: number;
  /** The latest purge for each target, oldest first. */
  readonly #uris = new Map<string, Purge>();
  readonly #others = new Map<string, Purge>();
  readonly #byTag = new ObjectSets<string>();
  /** The names of the purges that have to be checked against every object. */
  readonly #broad = new Set<string>();
  /** Every object that arrived before this time counts as purged. */
  #forgottenMs = -Infinity;
  #urlCharacters = 0;

  constructor(capacity = MAX_PURGES) {
    this.#capacity = capacity;
  }

  add(purge: Purge): void {
    const name = nameOf(purge);
    const table = purge.by === 'uri' ? this.#uris : this.#others;
    const before = table.get(name);
    table.delete(name);
    table.set(name, before && before.atMs > purge.atMs ? before : purge);
    if (purge.by === 'tag') this.#byTag.add(purge.value, name);
    else if (purge.by !== 'uri') this.#broad.add(name);
    else if (!before) this.#urlCharacters += name.length;
    if (table.size > this.#capacity) this.#evictFirst(table);
    while (this.#urlCharacters > MAX_URL_CHARACTERS) this.#evictFirst(this.#uris);
  }

  /** Applies the purges to a response. Returns undefined if it was purged, or a stale copy after a soft purge. */
  apply(response: StoredResponse): StoredResponse | undefined {
    if (response.arrivedAtMs <= this.#forgottenMs) return undefined;
    if (this.#uris.size + this.#others.size === 0) return response;
    let left = response;
    for (const purge of this.#candidates(response)) {
      if (!isMeant(response, purge)) continue;
      if (!purge.isSoft) return undefined;
      left = expiredAt(left, purge.atMs) ?? left;
    }
    return left;
  }

  *#candidates({ uri, tags, namespace }: StoredResponse): Generator<Purge> {
    const target = { by: 'uri', value: uri } as const;
    const scopes = tags.flatMap((tag) => scopeOfTag(tag) ?? []).map((scope) => ({ scope }));
    for (const isSoft of [false, true]) {
      for (const limits of [{}, { namespace }, ...scopes]) {
        const purge = this.#uris.get(nameOf({ ...target, ...limits, isSoft, atMs: 0 }));
        if (purge) yield purge;
      }
    }
    for (const names of [this.#broad, ...tags.map((tag) => this.#byTag.get(tag))]) {
      for (const name of names) {
        const purge = this.#others.get(name);
        if (purge) yield purge;
      }
    }
  }

  #evictFirst(table: Map<string, Purge>): void {
    const [first] = table;
    if (!first) return;
    const [name, purge] = first;
    table.delete(name);
    if (purge.by === 'uri') {
      this.#urlCharacters -= name.length;
      return;
    }
    this.#broad.delete(name);
    if (purge.by === 'tag') this.#byTag.delete(purge.value, name);
    // The objects that the dropped purge covered must not return.
    this.#forgottenMs = Math.max(this.#forgottenMs, purge.atMs);
  }
}

function nameOf(purge: Purge): string {
  return JSON.stringify([
    purge.by,
    purge.by === 'everything' ? null : purge.value,
    purge.namespace ?? null,
    purge.isSoft,
    purge.scope,
    purge.pattern,
  ]);
}
