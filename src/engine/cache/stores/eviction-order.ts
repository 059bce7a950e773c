/** A queue that knows its size and removes any member in constant time. */
export interface Fifo<T> {
  readonly oldest: T | undefined;
  readonly size: number;
  push(member: T): void;
  remove(member: T): void;
}

/** What is remembered of a key whose object has left. */
export interface Ghost<T> {
  /** The queue that evicted the object. Undefined if it was replaced or purged. */
  readonly from: Fifo<T> | undefined;
  /** See {@link EvictionLists.idleTimeOf}. */
  readonly idleTime: number;
}

/** The state of the eviction algorithm. A store keeps it in the same memory as its objects. */
export interface EvictionLists<T> {
  readonly small: Fifo<T>;
  readonly main: Fifo<T>;
  /** The number of members. */
  readonly count: number;
  /** The number of uses since the member was added or last skipped by eviction, at most {@link MAX_USES}. */
  usesOf(member: T): number;
  setUses(member: T, uses: number): void;
  sizeOf(member: T): number;
  /** The time since the member was added or last used. Time is counted in added objects. */
  idleTimeOf(member: T): number;
  ghostOf(member: T): Ghost<T> | undefined;
  addGhost(member: T, from: Fifo<T>): void;
  /** How much the small queue may hold beyond its least share. */
  extraSize: number;
}

export const MAX_USES = 3;
/** The share of the total size for objects that have not been reused, and how much can be added to it. */
const SMALL_SHARE = 0.1;
const MAX_EXTRA_SHARE = 0.3;
/** Only a key that returns within this share of a turnover of all members resizes the queues. Later, a whole long tail would. */
const RESIZING_SHARE = 0.75;
/** With a factor of 1, the second pass of a crawler would displace every page that was not requested during the first. */
const IDLE_FACTOR = 2;

/**
 * S3-FIFO (Yang et al., SOSP 2023). New objects enter a small queue and are evicted from it unless they are
 * used meanwhile, so a scan does not evict the working set. A use costs one increment.
 *
 * As in LIRS, a key that comes back enters the main queue if the object that it would displace has been idle twice as long.
 * Unused content therefore gives way to a loop of any length, and a loop that does not fit keeps a part of itself. As in ARC, a
 * key that comes back soon also enlarges the queue that evicted it.
 */
export function enqueue<T>(lists: EvictionLists<T>, member: T): void {
  const { small, main } = lists;
  const ghost = lists.ghostOf(member);
  (ghost && (displacesOldest(lists, ghost) || main.size < small.size) ? main : small).push(member);
  if (!ghost?.from || ghost.idleTime > lists.count * RESIZING_SHARE) return;
  const extra = lists.extraSize + lists.sizeOf(member) * (ghost.from === small ? 1 : -1);
  lists.extraSize = Math.max(0, Math.min(extra, (small.size + main.size) * MAX_EXTRA_SHARE));
}

/** An object that wins the comparison goes to the end of the queue, so that it does not shield the unused ones behind it. */
function displacesOldest<T>(lists: EvictionLists<T>, { idleTime }: Ghost<T>): boolean {
  const { main } = lists;
  const { oldest } = main;
  if (oldest === undefined || lists.idleTimeOf(oldest) > IDLE_FACTOR * idleTime) return true;
  main.remove(oldest);
  main.push(oldest);
  return lists.idleTimeOf(main.oldest ?? oldest) > IDLE_FACTOR * idleTime;
}

/** The next object to evict, already removed from the queues. Undefined if there is none. */
export function evict<T>(lists: EvictionLists<T>): T | undefined {
  const { small, main } = lists;
  for (;;) {
    const isSmallFull =
      small.size > (small.size + main.size) * SMALL_SHARE + lists.extraSize || main.oldest === undefined;
    const queue = isSmallFull && small.oldest !== undefined ? small : main;
    const member = queue.oldest;
    if (member === undefined || !isSpared(lists, queue, member)) return member;
  }
}

/** Like {@link evict}, but only for objects that have not been reused. */
export function evictUnused<T>(lists: EvictionLists<T>): T | undefined {
  for (;;) {
    const member = lists.small.oldest;
    if (member === undefined || !isSpared(lists, lists.small, member)) return member;
  }
}

/** Takes the oldest member from its queue. If it was used, it goes to the end of the main queue. */
function isSpared<T>(lists: EvictionLists<T>, queue: Fifo<T>, member: T): boolean {
  queue.remove(member);
  const uses = lists.usesOf(member);
  if (uses <= 0) {
    lists.addGhost(member, queue);
    return false;
  }
  lists.setUses(member, queue === lists.small ? 0 : uses - 1);
  lists.main.push(member);
  return true;
}
