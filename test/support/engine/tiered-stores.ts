import { MessageChannel } from 'node:worker_threads';

import type { CacheStore } from '../../../src/engine/cache/stores/cache-store.js';
import { createStoreMemory } from '../../../src/engine/cache/stores/shared/create-store-memory.js';
import { SharedStore } from '../../../src/engine/cache/stores/shared/shared-store.js';
import { TieredStore } from '../../../src/engine/cache/stores/open-stores.js';
import { TierHost } from '../../../src/engine/cache/tiers/tier-host.js';
import { TierLink } from '../../../src/engine/cache/tiers/tier-link.js';
import type { TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { ConnectionCounts } from '../../../src/engine/cache/tiers/tier-protocol.js';
import { until } from '../until.js';
import type { StoreSize } from './cache-store-contract.js';
import type { TierBench } from './lower-tier-contract.js';

/** Stores as workers have them, each with its tier at the other end of a link, but all in this thread. */
export class TieredStores {
  readonly #provider: TierOptions['provider'];
  readonly #closing: (() => Promise<void>)[] = [];

  constructor(provider: TierOptions['provider']) {
    this.#provider = provider;
  }

  async open({ maxSizeBytes, maxObjectBytes }: StoreSize, bench: TierBench): Promise<CacheStore> {
    const memory = createStoreMemory(maxSizeBytes, 2);
    if (!memory) throw new Error('no shared memory');
    const below = new SharedStore({ memory, thread: 1, maxObjectBytes });
    const host = new TierHost({ memory: below, open: (events) => bench.open(events) });
    const { port1, port2 } = new MessageChannel();
    this.#closing.push(async () => {
      port1.close();
      await host.close();
    });
    await until(() => isReady(host));
    const counts = ConnectionCounts.create();
    host.attach({ port: port2, counts });
    const link = new TierLink({ provider: this.#provider, readTimeoutMs: 5_000 });
    link.connect({ port: port1, counts });
    return new TieredStore({ memory, thread: 0, maxObjectBytes }, link);
  }

  async close(): Promise<void> {
    for (const close of this.#closing.splice(0)) await close();
  }
}

/** A connection has to be made first. */
function isReady({ backing }: TierHost): Promise<boolean> {
  const probe = { key: 'probe', uri: 'http://a.test/probe' };
  return backing.remove(probe).then(
    () => true,
    () => false,
  );
}
