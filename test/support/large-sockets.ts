import { memoryBudget } from '../../src/shared/util/memory-budget.js';

/** Runs a test while the budget allows only `count` more sockets to have the kernel's own buffers. */
export async function withLargeSockets(count: number, test: () => Promise<void> | void): Promise<void> {
  let taken = 0;
  while (memoryBudget.takeLargeSocket()) taken++;
  for (let left = count; left > 0; left--, taken--) memoryBudget.returnLargeSocket();
  try {
    await test();
  } finally {
    for (; taken > 0; taken--) memoryBudget.returnLargeSocket();
  }
}
