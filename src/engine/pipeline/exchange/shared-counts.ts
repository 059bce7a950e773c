/**
 * Counters that all workers share: the retry budget of a Service, and the counter of a rule that selects
 * requests for mirroring. The main thread allocates shared memory for each such Service and route, and sends
 * it with the route. Every worker lists a route's mirror filters in the same order, so all use the same
 * offset for each counter.
 */
import type { HttpFilter } from '../../../shared/ir/http-filter.js';
import type { HttpRoute, RetryBudgetPolicy } from '../../../shared/ir/http.js';

/** The number of 32-bit cells for each retry budget or mirror filter. */
const CELLS = 16;
const PART_BYTES = CELLS * Int32Array.BYTES_PER_ELEMENT;

type CountingPart = HttpFilter | RetryBudgetPolicy;

const joined = new WeakMap<CountingPart, Int32Array>();

/** Allocates the shared memory for a route's mirror counters. Returns undefined if the route needs none. */
export function memoryOfCounts(route: HttpRoute): SharedArrayBuffer | undefined {
  const { length } = countingParts(route);
  return length === 0 ? undefined : new SharedArrayBuffer(length * PART_BYTES);
}

/** Attaches this thread's mirror counters for the route to the shared `memory`. */
export function joinCounts(route: HttpRoute, memory: SharedArrayBuffer): void {
  for (const [index, part] of countingParts(route).entries()) {
    joined.set(part, new Int32Array(memory, index * PART_BYTES, CELLS));
  }
}

/** The retry budgets of a route's backends. */
export function budgetsOf({ rules }: HttpRoute): readonly RetryBudgetPolicy[] {
  return rules.flatMap(({ backends }) => backends.flatMap(({ retryBudget }) => retryBudget ?? []));
}

export function memoryOfBudget(): SharedArrayBuffer {
  return new SharedArrayBuffer(PART_BYTES);
}

/** Attaches this thread's counters for a retry budget to the shared `memory` of its Service. */
export function joinBudget(budget: RetryBudgetPolicy, memory: SharedArrayBuffer): void {
  joined.set(budget, new Int32Array(memory));
}

/**
 * Returns the counters of a mirror filter or retry budget. They are local to this thread if no shared memory
 * was attached.
 */
export function countsOf(part: CountingPart): Int32Array {
  return joined.get(part) ?? new Int32Array(CELLS);
}

/**
 * Returns the mirror filters that copy only a fraction of the requests, in the same order in every thread.
 */
function countingParts({ rules }: HttpRoute): readonly HttpFilter[] {
  return rules.flatMap(({ filters, backends }) => [
    ...filters.filter(isShare),
    ...backends.flatMap((backend) => backend.filters.filter(isShare)),
  ]);
}

function isShare(filter: HttpFilter): boolean {
  return filter.type === 'mirror' && filter.numerator < filter.denominator;
}
