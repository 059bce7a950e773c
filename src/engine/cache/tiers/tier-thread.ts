/** The entry point of a second tier's thread. It serves no clients, so it may block on disks and servers. */
import { parentPort, workerData } from 'node:worker_threads';

import { createLogger, type Logger, type LogLevel } from '../../../shared/telemetry/logger.js';
import { type BudgetShare, memoryBudget } from '../../../shared/util/memory-budget.js';
import { collectWhenIdle } from '../../../shared/util/process/heap.js';
import { ThreadChannel } from '../../base/threads/thread-channel.js';
import { SharedStore } from '../stores/shared/shared-store.js';
import type { BackingEvents, TierBacking } from './tier-backing.js';
import { TierHost } from './tier-host.js';
import type { TierOptions } from './tier-options.js';
import { ATTACH, LEAVE, TIER_STATE } from './tier-protocol.js';

/** Handed to the thread when it is started. */
export interface TierStart {
  readonly cache: string;
  readonly tier: TierOptions;
  readonly memory: SharedArrayBuffer;
  /** The thread's number among the threads that use the memory. */
  readonly thread: number;
  readonly maxObjectBytes: number;
  readonly logLevel: LogLevel;
}

const STATE_MS = 1_000;

async function backingOf(
  { cache, tier }: TierStart,
  logger: Logger,
): Promise<(events: BackingEvents) => TierBacking> {
  // Each provider loads only the modules that it needs.
  if (tier.provider === 'redis') {
    const { RedisTier } = await import('./redis/redis-tier.js');
    return (events) => new RedisTier({ ...tier, cache, logger }, events);
  }
  const { FilesTier } = await import('./files/files-tier.js');
  return (events) => new FilesTier({ ...tier, cache, logger }, events);
}

if (!parentPort) throw new Error('this file is the entry of a thread');

// The data that `LowerTiers` passes. Nothing else starts this file.
const start = workerData as TierStart & { readonly budget: BudgetShare };
memoryBudget.join(start.budget);
const logger = createLogger(start.logLevel).child({ component: 'engine', cache: start.cache });
// Invariant 10: no input ends the process.
process.on('uncaughtException', (error) => {
  logger.error({ err: error }, 'unexpected error in a cache tier thread');
});

collectWhenIdle();
const channel = new ThreadChannel(parentPort);
const host = new TierHost({ memory: new SharedStore(start), open: await backingOf(start, logger) });
channel.respond(ATTACH, (connection) => {
  host.attach(connection);
  return undefined;
});
channel.respond(LEAVE, async () => {
  await host.close();
  return undefined;
});
setInterval(() => {
  const { cache, tier } = start;
  const { problem, isLocked } = host.backing;
  const value = {
    cache,
    provider: tier.provider,
    usage: host.backing.usage,
    ...(problem !== undefined && { problem, isLocked }),
    operations: host.operations.all(),
  };
  channel.notify({ topic: TIER_STATE.name, value, keepsLast: false });
}, STATE_MS);
