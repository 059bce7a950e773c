/** Bounds the memory of all filters on a worker. A filter that is unloaded is loaded again by its next call. */
import type { Sandbox } from './sandbox.js';

const MAX_NAMESPACE_BYTES = 32 * 1024 * 1024;
const MAX_WORKER_BYTES = 128 * 1024 * 1024;

interface Entry {
  readonly namespace: string;
  readonly bytes: number;
  lastUse: number;
}

export class SandboxPool {
  readonly #loaded = new Map<Sandbox, Entry>();
  #uses = 0;

  /** Call it after every call of a sandbox. The namespace that holds the most loses its least recently used filters. */
  update(sandbox: Sandbox, namespace: string): void {
    const bytes = sandbox.heapBytes;
    const known = this.#loaded.get(sandbox);
    if (known?.bytes === bytes) known.lastUse = ++this.#uses;
    else if (bytes === 0) this.#loaded.delete(sandbox);
    else {
      this.#loaded.set(sandbox, { namespace, bytes, lastUse: ++this.#uses });
      this.#evict();
    }
  }

  #evict(): void {
    for (let owner = this.#overLimit(); owner !== undefined; owner = this.#overLimit()) {
      const [oldest] = [...this.#loaded]
        .filter(([, { namespace }]) => namespace === owner)
        .reduce((a, b) => (a[1].lastUse < b[1].lastUse ? a : b));
      oldest.evict();
      this.#loaded.delete(oldest);
    }
  }

  remove(sandbox: Sandbox): void {
    sandbox.unload();
    this.#loaded.delete(sandbox);
  }

  #overLimit(): string | undefined {
    const sizes = new Map<string, number>();
    for (const { bytes, namespace } of this.#loaded.values())
      sizes.set(namespace, (sizes.get(namespace) ?? 0) + bytes);
    const total = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
    const [largest, bytes = 0] = [...sizes].sort(([, a], [, b]) => b - a)[0] ?? [];
    return bytes > MAX_NAMESPACE_BYTES || total > MAX_WORKER_BYTES ? largest : undefined;
  }
}
