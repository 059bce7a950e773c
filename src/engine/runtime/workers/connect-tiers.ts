import { waitAtMost } from '../../../shared/util/async/wait-at-most.js';
import type { TierConnection } from '../../cache/tiers/tier-protocol.js';
import type { Logger } from '../../../shared/telemetry/logger.js';

/** A disk that hangs must not keep a worker from serving. */
const TIMEOUT_MS = 3_000;

interface TierConnecting {
  readonly caches: readonly string[];
  readonly connect: (cache: string) => Promise<TierConnection | undefined>;
  readonly attach: (cache: string, connection: TierConnection) => Promise<void>;
  readonly logger: Logger;
  readonly timeoutMs?: number;
}

/**
 * Connects a worker to the second tiers of its caches. A slow tier is connected later, and the worker serves without it
 * meanwhile.
 */
export async function connectTiers({
  caches,
  connect,
  attach,
  logger,
  timeoutMs = TIMEOUT_MS,
}: TierConnecting): Promise<void> {
  const missing = new Set(caches);
  const connected = caches.map(async (cache) => {
    const connection = await connect(cache);
    if (connection) await attach(cache, connection);
    missing.delete(cache);
  });
  await waitAtMost(Promise.all(connected), timeoutMs);
  if (missing.size > 0)
    logger.warn({ caches: [...missing] }, 'the second cache tier is not responding, serving without it');
}
