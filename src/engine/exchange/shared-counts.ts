/**
 * Numbers of rules that hold for all workers together, in memory that they share: how many retries there were, which request
 * is the one to copy. The main thread makes a chunk of memory for each route that counts anything, and sends it along
 * with the route; each worker finds the same part of it for the same part of the route.
 */
import type { HttpFilter } from '../../ir/http-filter.js';
import type { HttpRoute } from '../../ir/http.js';

/** Of 32 bits, for each part. */
const CELLS = 16;
const PART_BYTES = CELLS * Int32Array.BYTES_PER_ELEMENT;

const joined = new WeakMap<object, Int32Array>();

/** Undefined for a route that counts nothing. */
export function memoryOfCounts(route: HttpRoute): SharedArrayBuffer | undefined {
  const { length } = countingParts(route);
  return length === 0 ? undefined : new SharedArrayBuffer(length * PART_BYTES);
}

/** From now on this thread counts for the route in `memory`. */
export function joinCounts(route: HttpRoute, memory: SharedArrayBuffer): void {
  for (const [index, part] of countingParts(route).entries()) {
    joined.set(part, new Int32Array(memory, index * PART_BYTES, CELLS));
  }
}

/** Where a part of a route counts; for itself when no other thread knows it. */
export function countsOf(part: object): Int32Array {
  return joined.get(part) ?? new Int32Array(CELLS);
}

/** In an order that is the same in every thread. */
function countingParts({ rules }: HttpRoute): readonly object[] {
  return rules.flatMap(({ retry, filters, backends }) => [
    ...(retry?.budget ? [retry] : []),
    ...filters.filter(isShare),
    ...backends.flatMap((backend) => backend.filters.filter(isShare)),
  ]);
}

function isShare(filter: HttpFilter): boolean {
  return filter.type === 'mirror' && filter.numerator < filter.denominator;
}
