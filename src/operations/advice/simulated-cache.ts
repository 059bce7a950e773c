import {
  enqueue,
  evict,
  type EvictionLists,
  type Fifo,
  MAX_USES,
} from '../../engine/cache/stores/eviction-order.js';

/** Headers, key and index of a stored response. */
const OVERHEAD_BYTES = 1024;

interface Entry {
  readonly key: string;
  bytes: number;
  expiresAtMs: number;
  uses: number;
  usedAt: number;
}

/** A cache without content, which evicts by the real cache's algorithm. */
export class SimulatedCache {
  readonly #entries = new Map<string, Entry>();
  readonly #lists: EvictionLists<Entry>;
  #freeBytes: number;
  #clock = 0;

  constructor(capacityBytes: number) {
    const ghosts = new Map<string, { readonly from: Fifo<Entry>; readonly usedAt: number }>();
    const entries = this.#entries;
    this.#freeBytes = capacityBytes;
    this.#lists = {
      small: new Queue(),
      main: new Queue(),
      get count(): number {
        return entries.size;
      },
      usesOf: ({ uses }) => uses,
      setUses: (entry, uses) => {
        entry.uses = uses;
      },
      sizeOf: ({ bytes }) => bytes,
      idleTimeOf: ({ usedAt }) => this.#clock - usedAt,
      ghostOf: ({ key }) => {
        const ghost = ghosts.get(key);
        return ghost && { from: ghost.from, idleTime: this.#clock - ghost.usedAt };
      },
      addGhost: ({ key, usedAt }, from) => {
        ghosts.set(key, { from, usedAt });
      },
      extraSize: 0,
    };
  }

  /** Whether a response is stored, fresh or not. */
  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** Returns true for a hit. */
  lookUp(key: string, atMs: number): boolean {
    const entry = this.#entries.get(key);
    if (!entry) return false;
    entry.uses = Math.min(MAX_USES, entry.uses + 1);
    entry.usedAt = this.#clock;
    return atMs < entry.expiresAtMs;
  }

  store(key: string, bodyBytes: number, expiresAtMs: number): void {
    const known = this.#entries.get(key);
    const entry = known ?? { key, bytes: 0, expiresAtMs, uses: 0, usedAt: ++this.#clock };
    // A 304 renews a body whose size it does not show.
    const bytes = Math.max(entry.bytes, bodyBytes + OVERHEAD_BYTES);
    this.#freeBytes -= bytes - entry.bytes;
    Object.assign(entry, { bytes, expiresAtMs });
    if (!known) {
      this.#entries.set(key, entry);
      enqueue(this.#lists, entry);
    }
    while (this.#freeBytes < 0) {
      const evicted = evict(this.#lists);
      if (!evicted) return;
      this.#entries.delete(evicted.key);
      this.#freeBytes += evicted.bytes;
    }
  }
}

/** Eviction removes only the oldest member. */
class Queue implements Fifo<Entry> {
  readonly #members: Entry[] = [];
  #head = 0;
  size = 0;

  get oldest(): Entry | undefined {
    return this.#members[this.#head];
  }

  push(entry: Entry): void {
    this.#members.push(entry);
    this.size += entry.bytes;
  }

  remove(entry: Entry): void {
    this.#head++;
    this.size = this.oldest ? Math.max(0, this.size - entry.bytes) : 0;
  }
}
