/**
 * The memory that copies of bodies may take, for all threads together.
 *
 * Each thread writes only its own row of a shared table, and the usage is the sum of the rows. A thread can therefore
 * die at any instruction: clearing its row returns exactly what it held.
 *
 * Optional copies cannot be taken back, so required ones are admitted as if there were none. The sum may then exceed the
 * limit, and no optional copy is made until it has fallen.
 */
import { fairRoom, isWithinFairShare } from './fair-share.js';
import { fnv1a } from './hash.js';

/** The purposes of a copy, which are the values of the `use` label in the metrics. */
export const MEMORY_USES = [
  'compression',
  'ranges',
  'cache-fill',
  'time-series',
  'cache-tier',
  'mirror',
  'request-body',
  'subrequest',
  'http3',
  'sendfile',
  'response-body',
] as const;
export type MemoryUse = (typeof MEMORY_USES)[number];

/** A request fails without memory for these. Without memory for any other use, it is only served less efficiently. */
const REQUIRED_USES: readonly MemoryUse[] = ['request-body', 'subrequest', 'http3'];
/** The share of the budget that optional uses leave to the required ones. */
const RESERVE = 1 / 16;

/** Applies until the process has read its options. */
export const DEFAULT_BUDGET_BYTES = 256 * 1024 * 1024;

/**
 * The table also adds up the buffers of sockets, which are outside the budget: what they can hold, what they do hold, and
 * the part of the first that belongs to sockets with a grant from the reserve.
 */
const SOCKET_GAUGES = { claimed: 0, queued: 1, reserved: 2 } as const;
export type SocketGauge = keyof typeof SOCKET_GAUGES;

/** The table counts in KiB, so that 32 bits are enough. */
const UNIT = 1024;
const MAX_UNITS = 2 ** 30;
/** Namespaces are hashed to this many counters. Two that collide have one share between them. */
const NAMESPACE_CELLS = 1024;
const NO_NAMESPACE = -1;
const MAX_THREADS = 512;

const LIMIT = 0;
const ROW_COUNT = 1;
const HEADER = 2;

/** A tally is a total, followed by its parts by namespace. */
const TALLY = 1 + NAMESPACE_CELLS;
const ALL = 0;
const REQUIRED = ALL + TALLY;
const BY_USE = REQUIRED + TALLY;
const SOCKETS = BY_USE + MEMORY_USES.length;
/** These cells are counters, not gauges, so they survive the thread. */
const REFUSALS = SOCKETS + Object.keys(SOCKET_GAUGES).length;
const ROW = REFUSALS + MEMORY_USES.length;

/** What another thread needs to draw on the same budget. */
export interface BudgetShare {
  readonly memory: SharedArrayBuffer;
  readonly row: number;
}

/** The cells that a lease is counted in. */
interface Account {
  readonly use: number;
  readonly namespace: number;
  readonly isOptional: boolean;
}

export class MemoryBudget {
  /** False while the container has no room for more than the limit. Each thread sets its own. */
  mayExceedLimit = true;
  #memory = new SharedArrayBuffer((HEADER + MAX_THREADS * ROW) * Int32Array.BYTES_PER_ELEMENT);
  #cells = new Int32Array(this.#memory);
  #row = 0;
  readonly #freeRows: number[] = [];

  constructor(limitBytes: number) {
    this.#cells[ROW_COUNT] = 1;
    this.setLimit(limitBytes);
  }

  get limitBytes(): number {
    return Atomics.load(this.#cells, LIMIT) * UNIT;
  }

  /** Applies to all threads at once. Leases above a lowered limit stay until they are released. */
  setLimit(bytes: number): void {
    Atomics.store(this.#cells, LIMIT, Math.min(Math.floor(bytes / UNIT), MAX_UNITS));
  }

  usedBytes(use?: MemoryUse): number {
    return this.#sum(use === undefined ? ALL : BY_USE + MEMORY_USES.indexOf(use)) * UNIT;
  }

  /** How much more a namespace may take now. It is negative beyond its share. */
  roomOf(namespace: string | undefined, isOptional = true): number {
    const tally = this.#tallyFor(isOptional);
    const free = Atomics.load(this.#cells, LIMIT) - this.#sum(tally);
    return fairRoom(namespace === undefined ? 0 : this.#sum(tally + cellOf(namespace)), free) * UNIT;
  }

  #tallyFor(isOptional: boolean): number {
    return isOptional || !this.mayExceedLimit ? ALL : REQUIRED;
  }

  refusals(use: MemoryUse): number {
    return this.#sum(REFUSALS + MEMORY_USES.indexOf(use));
  }

  socketBytes(gauge: SocketGauge): number {
    return this.#sum(SOCKETS + SOCKET_GAUGES[gauge]) * UNIT;
  }

  /** Replaces the figure of one socket. */
  countSocket(gauge: SocketGauge, formerBytes: number, bytes: number): void {
    const units = unitsOf(bytes) - unitsOf(formerBytes);
    if (units !== 0)
      Atomics.add(this.#cells, HEADER + this.#row * ROW + SOCKETS + SOCKET_GAUGES[gauge], units);
  }

  /** In the main thread: a row for a thread that is about to start. */
  share(): BudgetShare {
    const row = this.#freeRows.pop() ?? Atomics.load(this.#cells, ROW_COUNT);
    if (row === MAX_THREADS) throw new RangeError(`more than ${MAX_THREADS} threads share the memory budget`);
    if (row === this.#cells[ROW_COUNT]) Atomics.add(this.#cells, ROW_COUNT, 1);
    return { memory: this.#memory, row };
  }

  /** In the new thread, before its first lease. */
  join({ memory, row }: BudgetShare): void {
    this.#memory = memory;
    this.#cells = new Int32Array(memory);
    this.#row = row;
  }

  /** In the main thread, after the thread has exited: returns everything that it held. */
  reclaim({ row }: BudgetShare): void {
    this.#cells.fill(0, HEADER + row * ROW, HEADER + row * ROW + REFUSALS);
    this.#freeRows.push(row);
  }

  /** For {@link MemoryLease}. Adds first and checks afterwards, so two threads never take the same room. */
  tryCharge(account: Account, units: number): boolean {
    const limit = Atomics.load(this.#cells, LIMIT);
    if (units <= limit) {
      this.charge(account, units);
      const tally = this.#tallyFor(account.isOptional);
      const free = limit - this.#sum(tally) - (account.isOptional ? Math.floor(limit * RESERVE) : 0);
      const held = account.namespace === NO_NAMESPACE ? 0 : this.#sum(tally + account.namespace);
      if (isWithinFairShare(held, free)) return true;
      this.charge(account, -units);
    }
    this.#countRefusal(account.use);
    return false;
  }

  /** For a use that stops before its share is used up. */
  countRefusal(use: MemoryUse): void {
    this.#countRefusal(MEMORY_USES.indexOf(use));
  }

  #countRefusal(use: number): void {
    Atomics.add(this.#cells, HEADER + this.#row * ROW + REFUSALS + use, 1);
  }

  /** For {@link MemoryLease}. Negative units are returned. */
  charge({ use, namespace, isOptional }: Account, units: number): void {
    const base = HEADER + this.#row * ROW;
    Atomics.add(this.#cells, base + BY_USE + use, units);
    this.#addToTally(base + ALL, namespace, units);
    if (!isOptional) this.#addToTally(base + REQUIRED, namespace, units);
  }

  #addToTally(tally: number, namespace: number, units: number): void {
    Atomics.add(this.#cells, tally, units);
    if (namespace !== NO_NAMESPACE) Atomics.add(this.#cells, tally + namespace, units);
  }

  #sum(cell: number): number {
    const rows = Atomics.load(this.#cells, ROW_COUNT);
    let sum = 0;
    for (let row = 0; row < rows; row++) sum += Atomics.load(this.#cells, HEADER + row * ROW + cell);
    return sum;
  }
}

/** This thread's view of the budget of the process. Like the allocator, it is not passed around. */
export const memoryBudget = new MemoryBudget(DEFAULT_BUDGET_BYTES);

/** The part of the budget that one holder has. The holder must release it, however its work ends. */
export class MemoryLease {
  #account: Account;
  readonly #budget: MemoryBudget;
  #bytes = 0;

  /** With a `namespace`, the lease counts towards the fair share of that namespace. */
  constructor(use: MemoryUse, namespace?: string, budget: MemoryBudget = memoryBudget) {
    this.#account = {
      use: MEMORY_USES.indexOf(use),
      namespace: namespace === undefined ? NO_NAMESPACE : cellOf(namespace),
      isOptional: !REQUIRED_USES.includes(use),
    };
    this.#budget = budget;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** For a copy that the request could do without, although its use is usually required. */
  makeOptional(): void {
    if (this.#account.isOptional) return;
    const bytes = this.#bytes;
    this.#resize(0);
    this.#account = { ...this.#account, isOptional: true };
    this.#resize(bytes);
  }

  /** Returns false, and takes nothing, if the budget or the share of the namespace is used up. */
  grow(bytes: number): boolean {
    const units = unitsOf(this.#bytes + bytes) - unitsOf(this.#bytes);
    if (units > 0 && !this.#budget.tryCharge(this.#account, units)) return false;
    this.#bytes += bytes;
    return true;
  }

  /** Counts memory that is already allocated, even past the limit. */
  force(bytes: number): void {
    this.#resize(this.#bytes + bytes);
  }

  shrink(bytes: number): void {
    this.#resize(Math.max(this.#bytes - bytes, 0));
  }

  /** May be called more than once, and the lease may grow again. */
  release(): void {
    this.#resize(0);
  }

  #resize(bytes: number): void {
    const units = unitsOf(bytes) - unitsOf(this.#bytes);
    this.#bytes = bytes;
    if (units !== 0) this.#budget.charge(this.#account, units);
  }
}

function unitsOf(bytes: number): number {
  return Math.ceil(bytes / UNIT);
}

/** The offset within a tally. */
function cellOf(namespace: string): number {
  return 1 + (fnv1a(namespace) % NAMESPACE_CELLS);
}
