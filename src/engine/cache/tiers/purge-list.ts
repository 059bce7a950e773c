import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { StoredResponse } from '../stored-response.js';
import { type CompiledPatterns, literalOf } from '../stores/purge-pattern.js';
import {
  expiredAt,
  matches,
  ownerOf,
  ownersOf,
  type Purge,
  type PurgeSubject,
  widened,
} from '../stores/purge.js';
import { logOf, precedes } from './log-position.js';

/** For each namespace, and for purges by URL. */
export const MAX_PURGES = 20_000;
/** All namespaces together may keep this many times as much as one. Then the largest history shrinks. */
const FULL_HISTORIES = 5;
const MAX_CHARACTERS = 4 * 1024 * 1024;
/** Purges that the index cannot tell apart, such as patterns that do not begin with a path. Each costs a comparison. */
const MAX_ALIKE = 500;
const MAX_INDEXED_LENGTH = 160;
/** A URL with more slashes is compared with the whole history. */
const MAX_SLASHES = 64;
/** A worker needs a pattern once, but a tier needs those of several histories for every lookup. */
const compiled: CompiledPatterns = new BoundedMap(10 * MAX_ALIKE);

/**
 * The purges of a second tier. Every record is checked against them when it is loaded, so a tier needs no index by tag or
 * host. Each namespace has its own history. Past a limit, its oldest purge is widened to all older records of that namespace.
 *
 * A tier deletes the records of a URL at once, because every unsafe request purges a URL. Such purges are kept here only for
 * records in transit.
 */
export class PurgeList {
  readonly #capacity: number;
  readonly #urls = new History();
  readonly #histories = new Map<string, History>();
  #size = 0;

  constructor(capacity = MAX_PURGES) {
    this.#capacity = capacity;
  }

  add(purge: Purge): void {
    if (isByUrl(purge)) {
      const urls = this.#urls;
      urls.add(purge);
      for (let old; (old = urls.excess(this.#capacity, purge));) urls.delete(old);
      return;
    }
    const history = this.#histories.get(ownerOf(purge)) ?? new History();
    this.#histories.set(ownerOf(purge), history);
    this.#size += history.add(purge);
    for (let old; (old = history.excess(this.#capacity, purge));) this.#widen(history, old);
    if (this.#size <= FULL_HISTORIES * this.#capacity) return;
    const largest = [...this.#histories.values()].reduce((a, b) => (b.size > a.size ? b : a));
    const oldest = largest.excess(0, purge);
    if (oldest) this.#widen(largest, oldest);
  }

  /** Does nothing if a later purge of the same target has replaced this one. */
  delete(purge: Purge): void {
    if (isByUrl(purge)) this.#urls.delete(purge);
    else this.#size -= this.#histories.get(ownerOf(purge))?.delete(purge) ?? 0;
  }

  /** Without the purges by URL. */
  all(): readonly Purge[] {
    return [...this.#histories.values()].flatMap((history) => history.all());
  }

  /** Applies the purges to a record. Returns undefined if it was purged, or a stale copy after a soft purge. */
  apply(response: StoredResponse, nowMs: number): StoredResponse | undefined {
    let left: StoredResponse | undefined = response;
    for (const purge of this.#candidates(response))
      if (left && precedes(response, purge) && matches(response, purge, compiled))
        left = purged(left, purge, nowMs);
    return left;
  }

  /** Whether any purge selects the response, whichever came first. */
  selects(response: PurgeSubject): boolean {
    return this.#candidates(response).some((purge) => matches(response, purge, compiled));
  }

  #candidates(response: PurgeSubject): readonly Purge[] {
    const found: Purge[] = [];
    this.#urls.collect(response, found);
    if (this.#histories.size === 0) return found;
    for (const owner of ownersOf(response)) this.#histories.get(owner)?.collect(response, found);
    return found;
  }

  #widen(history: History, purge: Purge): void {
    this.#size -= history.delete(purge);
    history.add(widened(purge));
  }
}

/** The latest purge of each target, with an index, so that a lookup does not get slower as they accumulate. */
class History {
  /** By name, oldest first. */
  readonly #narrow = new Map<string, Purge>();
  /** Purges of everything, a few for each policy. They cannot be widened, so no limit applies. */
  readonly #wide = new Map<string, Purge>();
  readonly #index = new ObjectSets<Purge>();
  readonly #lengths = { prefix: new Set<number>(), path: new Set<number>() };
  #characters = 0;

  get size(): number {
    return this.#narrow.size;
  }

  all(): readonly Purge[] {
    return [...this.#wide.values(), ...this.#narrow.values()];
  }

  /** Returns by how much the size has grown. */
  add(added: Purge): number {
    const name = nameOf(added);
    if (added.by === 'everything' && added.pattern === undefined) {
      this.#wide.set(name, merged(this.#wide.get(name), added));
      return 0;
    }
    const before = this.#narrow.get(name);
    if (before) this.delete(before);
    const purge = merged(before, added);
    const [kind, text] = indexKeyOf(purge);
    this.#narrow.set(name, purge);
    this.#index.add(`${kind} ${text}`, purge);
    if (kind === 'prefix' || kind === 'path') this.#lengths[kind].add(text.length);
    this.#characters += name.length;
    return before ? 0 : 1;
  }

  /** Returns by how much the size has shrunk. */
  delete(purge: Purge): number {
    const name = nameOf(purge);
    if (this.#wide.get(name) === purge) this.#wide.delete(name);
    if (this.#narrow.get(name) !== purge) return 0;
    this.#narrow.delete(name);
    this.#index.delete(indexKeyOf(purge).join(' '), purge);
    this.#characters -= name.length;
    return 1;
  }

  /** The purge that has to go, if `added` has exceeded a limit. */
  excess(capacity: number, added: Purge): Purge | undefined {
    if (this.size > capacity || this.#characters > MAX_CHARACTERS) return this.#narrow.values().next().value;
    const alike = this.#index.get(indexKeyOf(added).join(' '));
    return alike.size > MAX_ALIKE ? alike.values().next().value : undefined;
  }

  /** Appends the purges that may select the response. */
  collect({ uri, tags }: PurgeSubject, found: Purge[]): void {
    found.push(...this.#wide.values());
    if (this.size === 0) return;
    const take = (key: string): void => {
      for (const purge of this.#index.get(key)) found.push(purge);
    };
    const takeAt = (kind: 'prefix' | 'path', at: number): void => {
      for (const length of this.#lengths[kind])
        if (at + length <= uri.length) take(`${kind} ${uri.slice(at, at + length)}`);
    };
    const hostAt = uri.indexOf('://') + 3;
    take('everything ');
    take(`uri ${uri}`);
    take(`host ${hostnameOf(uri.slice(hostAt))}`);
    for (const tag of tags) take(`tag ${tag}`);
    takeAt('prefix', 0);
    if (this.#lengths.path.size === 0) return;
    let at = uri.indexOf('/', hostAt);
    for (let left = MAX_SLASHES; at >= 0 && left > 0; left--, at = uri.indexOf('/', at + 1))
      takeAt('path', at);
    if (at >= 0) for (const purge of this.#narrow.values()) found.push(purge);
  }
}

/** Something that every response has which the purge selects. A `path` begins at any slash of the URL. */
export function indexKeyOf(purge: Purge): readonly [kind: Purge['by'] | 'path', text: string] {
  const literal = purge.pattern === undefined ? '' : literalOf(purge.pattern);
  const slash = literal.indexOf('/');
  if (slash >= 0) return ['path', literal.slice(slash, slash + MAX_INDEXED_LENGTH)];
  if (purge.by === 'everything') return ['everything', ''];
  if (purge.by === 'host') return ['host', hostnameOf(purge.value.toLowerCase())];
  return [purge.by, purge.by === 'prefix' ? purge.value.slice(0, MAX_INDEXED_LENGTH) : purge.value];
}

function hostnameOf(text: string): string {
  const end = text.search(/[:/?]/);
  return end < 0 ? text : text.slice(0, end);
}

function isByUrl(purge: Purge): boolean {
  return (purge.by === 'uri' && !purge.keepsRecords) || purge.isLongUrl === true;
}

/** One purge that covers what two of the same name cover. */
function merged(before: Purge | undefined, added: Purge): Purge {
  if (!before) return added;
  const later = (before.position ?? '') > (added.position ?? '') ? before : added;
  const atMs = Math.max(before.atMs, added.atMs);
  return later.atMs === atMs ? later : { ...later, atMs };
}

function purged(response: StoredResponse, purge: Purge, nowMs: number): StoredResponse | undefined {
  // The clock of the purge may be ahead of this one.
  const stale = expiredAt(response, purge.isOrdered ? Math.min(purge.atMs, nowMs) : purge.atMs) ?? response;
  if (purge.isSoft) return stale;
  if (!purge.revalidates || (response.etag ?? response.lastModified) === undefined) return undefined;
  return stale.terms.mustRevalidate ? stale : { ...stale, terms: { ...stale.terms, mustRevalidate: true } };
}

/** A history keeps one purge of each name. */
export function nameOf(purge: Purge): string {
  const { by, namespace, isSoft, scope, pattern, revalidates } = purge;
  const value = purge.by === 'everything' ? null : purge.value;
  return JSON.stringify([by, value, namespace, isSoft, scope, pattern, revalidates, logOf(purge)]);
}

const NONE: ReadonlySet<never> = new Set();

/** Groups objects by an attribute that several of them share. */
class ObjectSets<T> {
  readonly #sets = new Map<string, Set<T>>();

  get(name: string): ReadonlySet<T> {
    return this.#sets.get(name) ?? NONE;
  }

  add(name: string, object: T): void {
    const set = this.#sets.get(name);
    if (set) set.add(object);
    else this.#sets.set(name, new Set([object]));
  }

  delete(name: string, object: T): void {
    const set = this.#sets.get(name);
    set?.delete(object);
    if (set?.size === 0) this.#sets.delete(name);
  }
}
