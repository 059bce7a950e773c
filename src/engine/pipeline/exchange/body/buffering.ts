import { memoryBudget } from '../../../../shared/util/memory-budget.js';

/**
 * The fraction of the memory budget that one buffered body may take. Buffering also stops when its namespace
 * has less than this fraction left.
 */
const SHARE = 1 / 8;

/**
 * Whether a body may be buffered up to this size, so that a slow client does not occupy a backend. Buffering is optional:
 * without room, the body is streamed.
 */
export function mayBuffer(bytes: number, namespace: string | undefined): boolean {
  const shareBytes = memoryBudget.limitBytes * SHARE;
  return bytes < shareBytes && memoryBudget.roomOf(namespace) >= shareBytes;
}
