/** Bounds the memory of all filters on a worker. A filter that is unloaded is loaded again by its next call. */
import type { Sandbox } from './sandbox.js';

const MAX_NAMESPACE_BYTES = 32 * 1024 * 1024;
const MAX_WORKER_BYTES = 128 * 1024 * 1024;

export class SandboxPool {
  /** The namespace of each sandbox. The one that has grown last comes last. */
  readonly #loaded = new Map<Sandbox, string>();

  /** Call it when a sandbox was loaded or has grown. The namespace that holds the most gives way. */
  update(sandbox: Sandbox, namespace: string): void {
    this.#loaded.delete(sandbox);
    if (sandbox.heapBytes > 0) this.#loaded.set(sandbox, namespace);
    for (let owner = this.#overLimit(); owner !== undefined; owner = this.#overLimit()) {
      const [oldest] = [...this.#loaded].find(([, one]) => one === owner) ?? [];
      if (oldest) this.remove(oldest);
    }
  }

  remove(sandbox: Sandbox): void {
    sandbox.unload();
    this.#loaded.delete(sandbox);
  }

  #overLimit(): string | undefined {
    const sizes = new Map<string, number>();
    for (const [{ heapBytes }, namespace] of this.#loaded)
      sizes.set(namespace, (sizes.get(namespace) ?? 0) + heapBytes);
    const total = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
    const [largest, bytes = 0] = [...sizes].sort(([, a], [, b]) => b - a)[0] ?? [];
    return bytes > MAX_NAMESPACE_BYTES || total > MAX_WORKER_BYTES ? largest : undefined;
  }
}
