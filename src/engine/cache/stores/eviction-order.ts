/** A queue that knows its size and removes any member in constant time. */
export interface Fifo<T> {
  readonly oldest: T | undefined;
  readonly size: number;
  push(member: T): void;
  remove(member: T): void;
}

/** The state of the eviction algorithm. A store keeps it in the same memory as its objects. */
export interface EvictionLists<T> {
  readonly small: Fifo<T>;
  readonly main: Fifo<T>;
  /** The number of uses since the member was added or last skipped by eviction, at most {@link MAX_USES}. */
  usesOf(member: T): number;
  setUses(member: T, uses: number): void;
  /** Whether the member's key was evicted recently. */
  isGhost(member: T): boolean;
  addGhost(member: T): void;
}

export const MAX_USES = 3;
/** The share of the total size for objects that have not been reused. */
const SMALL_SHARE = 0.1;

/**
 * S3-FIFO (Yang et al., SOSP 2023). New objects enter a small queue and are evicted from it unless they are
 * used meanwhile, so a scan does not evict the working set. A use costs one increment.
 */
export function enqueue<T>(lists: EvictionLists<T>, member: T): void {
  (lists.isGhost(member) ? lists.main : lists.small).push(member);
}

/** The next object to evict, already removed from the queues. Undefined if there is none. */
export function evict<T>(lists: EvictionLists<T>): T | undefined {
  const { small, main } = lists;
  for (;;) {
    const isSmallFull = small.size > (small.size + main.size) * SMALL_SHARE || main.oldest === undefined;
    const queue = isSmallFull && small.oldest !== undefined ? small : main;
    const member = queue.oldest;
    if (member === undefined) return undefined;
    queue.remove(member);
    const uses = lists.usesOf(member);
    if (uses <= 0) {
      if (queue === small) lists.addGhost(member);
      return member;
    }
    lists.setUses(member, queue === small ? 0 : uses - 1);
    main.push(member);
  }
}
