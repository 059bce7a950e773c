import { memoryBudget } from '../../../../shared/util/memory-budget.js';

/** Of the memory budget: the most for one body, and the room that buffering leaves to the other work of its namespace. */
const SHARE = 1 / 8;

/**
 * Whether a body may be buffered up to this size, so that a slow client does not occupy a backend. Buffering is optional:
 * without room, the body is streamed.
 */
export function mayBuffer(bytes: number, namespace: string | undefined): boolean {
  const shareBytes = memoryBudget.limitBytes * SHARE;
  return bytes < shareBytes && memoryBudget.roomOf(namespace) >= shareBytes;
}
