import { setTimeout as pause } from 'node:timers/promises';
import { createFlightTable, SharedFlightTable } from '../../flights/shared-flight-table.js';
import type { CacheShare, NamedCaches } from '../open-stores.js';
import { createStoreMemory } from './create-store-memory.js';
import { GuardedIndex } from './guarded-index.js';
import { StoreMemory } from './store-memory.js';

const RETRY_MS = 5;

/**
 * The shared memory of a process, as seen by the thread that starts the other threads and is notified when
 * they exit.
 */
export class SharedCaches {
  readonly #threads: number;
  readonly #buffers: Readonly<Record<string, SharedArrayBuffer>>;
  /** The caches whose second tier has its own thread. Those threads are numbered after this one. */
  readonly #tiered: readonly string[];
  readonly #flights = createFlightTable();
  /** The structures that must release what a dead thread held. */
  readonly #holders: readonly { forget(thread: number): boolean }[];

  /** `onShortage` is called for each cache that gets less memory than it is configured with. */
  constructor(
    caches: NamedCaches,
    threads: number,
    onShortage: (cache: string, bytes: number) => void = () => undefined,
  ) {
    this.#threads = threads;
    this.#tiered = Object.keys(caches).filter((name) => caches[name]?.tier);
    this.#buffers = Object.fromEntries(
      Object.entries(caches).flatMap(([name, { maxSizeBytes }]) => {
        const memory = createStoreMemory(maxSizeBytes, threads + 1 + this.#tiered.length);
        const bytes = memory?.byteLength ?? 0;
        if (bytes < maxSizeBytes) onShortage(name, bytes);
        return memory ? [[name, memory]] : [];
      }),
    );
    // This thread is numbered after the workers.
    this.#holders = [
      ...Object.values(this.#buffers).map((memory) => new GuardedIndex(new StoreMemory(memory), threads)),
      new SharedFlightTable(this.#flights, threads),
    ];
  }

  shareOf(thread: number): CacheShare {
    return { thread, threads: this.#threads, buffers: this.#buffers, flights: this.#flights };
  }

  /** Returns the memory and thread number for a cache's second tier, or undefined if the cache has no memory. */
  tierAddressOf(cache: string): { readonly memory: SharedArrayBuffer; readonly thread: number } | undefined {
    const memory = this.#buffers[cache];
    return memory && { memory, thread: this.#threads + 1 + this.#tiered.indexOf(cache) };
  }

  /** Releases the resources of a thread that has exited. Its number must not be reused before this resolves. */
  async forget(thread: number): Promise<void> {
    for (const holder of this.#holders) while (!holder.forget(thread)) await pause(RETRY_MS);
  }
}
