/**
 * The maximum number of changes that a new version keeps beside the data that it shares with the previous
 * one.
 */
const MAX_RECENT = 256;

/** Marks a removed hostname. */
const GONE = Symbol('gone');

type Names<T> = ReadonlyMap<string, T>;

/**
 * Values by hostname: exact names, `*.suffix` for any number of labels on its left, and `''` for any name.
 * Only the most specific one is found; there is no fall-through to a less specific one. Immutable once built.
 */
export class HostTable<T> {
  #exact: Names<T>;
  /** The exact names that differ from `#exact`, which is shared with earlier versions. */
  #recent: ReadonlyMap<string, T | typeof GONE> | undefined;
  /** Keyed by the suffix after `*.`. */
  #wildcards: Names<T>;
  #any: T | undefined;

  constructor(entries: Iterable<readonly [hostname: string, value: T]>) {
    const exact = new Map<string, T>();
    const wildcards = new Map<string, T>();
    for (const [hostname, value] of entries) {
      if (hostname === '') this.#any = value;
      else if (hostname.startsWith('*.')) wildcards.set(hostname.slice(2), value);
      else exact.set(hostname, value);
    }
    this.#exact = exact;
    this.#wildcards = wildcards;
  }

  /** Returns a new table with some values changed, added or removed (undefined). */
  with(changes: Iterable<readonly [hostname: string, value: T | undefined]>): HostTable<T> {
    const wildcards = new Map(this.#wildcards);
    const recent = new Map(this.#recent);
    const next = new HostTable<T>([]);
    next.#any = this.#any;
    for (const [hostname, value] of changes) {
      if (hostname === '') next.#any = value;
      else if (!hostname.startsWith('*.')) recent.set(hostname, value ?? GONE);
      else if (value === undefined) wildcards.delete(hostname.slice(2));
      else wildcards.set(hostname.slice(2), value);
    }
    next.#wildcards = wildcards;
    next.#exact = recent.size > MAX_RECENT ? merged(this.#exact, recent) : this.#exact;
    next.#recent = recent.size > MAX_RECENT || recent.size === 0 ? undefined : recent;
    return next;
  }

  /** `host` in the form of `normalizeHost`. */
  find(host: string): T | undefined {
    const exact = this.#findExact(host);
    if (exact !== undefined) return exact;
    if (this.#wildcards.size > 0) {
      // From the left: the longest suffix is the most specific one. The apex has no label for the `*`.
      for (let dot = host.indexOf('.', 1); dot > 0; dot = host.indexOf('.', dot + 1)) {
        const wildcard = this.#wildcards.get(host.slice(dot + 1));
        if (wildcard !== undefined) return wildcard;
      }
    }
    return this.#any;
  }

  /** The value of the hostname itself, `''` or `*.suffix` included. */
  get(hostname: string): T | undefined {
    if (hostname === '') return this.#any;
    return hostname.startsWith('*.') ? this.#wildcards.get(hostname.slice(2)) : this.#findExact(hostname);
  }

  *values(): Generator<T> {
    yield* (this.#recent ? merged(this.#exact, this.#recent) : this.#exact).values();
    yield* this.#wildcards.values();
    if (this.#any !== undefined) yield this.#any;
  }

  #findExact(host: string): T | undefined {
    const recent = this.#recent?.get(host);
    if (recent !== undefined) return recent === GONE ? undefined : recent;
    return this.#exact.size > 0 ? this.#exact.get(host) : undefined;
  }
}

function merged<T>(exact: Names<T>, recent: ReadonlyMap<string, T | typeof GONE>): Names<T> {
  const all = new Map(exact);
  for (const [hostname, value] of recent) {
    if (value === GONE) all.delete(hostname);
    else all.set(hostname, value);
  }
  return all;
}
