import { setImmediate as nextTurn } from 'node:timers/promises';
import type Koffi from 'koffi';
import { loadKoffi } from '../load-koffi.js';

const TIMEOUT_MS = 1_000;

let loaded: LibuvLoop | undefined;

/** Returns the loop of this thread. Throws if Node does not expose it. */
export function loadLibuvLoop(): LibuvLoop {
  return (loaded ??= new LibuvLoop(loadKoffi()));
}

/** The libuv functions for code that polls in place of libuv. */
export class LibuvLoop {
  /** Readable when libuv has events. */
  readonly fd: number;
  /** Runs what Node runs after each callback: the `nextTick` queue and promise microtasks. */
  readonly runTicks: () => void;
  readonly #loop: number;
  readonly #timeout: (loop: number) => number;
  readonly #updateTime: (loop: number) => void;
  #updatedAt = 0;

  constructor(koffi: typeof Koffi) {
    const library = koffi.load(null);
    const loop = new BigUint64Array(1);
    if (library.func('int napi_get_uv_event_loop(void *, void *)')(koffi.node.env, loop) !== 0)
      throw new Error('the thread has no event loop');
    this.#loop = Number(loop[0]);
    this.fd = Number(library.func('int uv_backend_fd(uintptr_t)')(this.#loop));
    this.#timeout = library.func('int uv_backend_timeout(uintptr_t)');
    this.#updateTime = library.func('void uv_update_time(uintptr_t)');
    const runTicks: unknown = Reflect.get(process, '_tickCallback');
    if (typeof runTicks !== 'function') throw new Error('process._tickCallback is gone');
    this.runTicks = runTicks as () => void;
  }

  /** Call it within an immediate, before `timeoutMs`. */
  beginWaiting(): void {
    // Node keeps libuv from blocking until all immediates of an iteration have run, or the last pending one is cleared.
    clearImmediate(setImmediate(() => undefined));
    this.#updateTime(this.#loop);
    this.#updatedAt = performance.now();
  }

  /**
   * Returns how long libuv would block now: 0 if it has work, -1 if no timer is set. The result errs on the short side.
   */
  timeoutMs(): number {
    const timeout = this.#timeout(this.#loop);
    return timeout <= 0 ? timeout : Math.max(timeout - Math.floor(performance.now() - this.#updatedAt), 0);
  }

  /** Whether libuv ever reports idle time. If it does not, polling instead of it would keep a core busy. */
  async letsWait(): Promise<boolean> {
    const alive = setTimeout(() => undefined, TIMEOUT_MS);
    const deadline = performance.now() + TIMEOUT_MS;
    let hasTime = false;
    while (!hasTime && performance.now() < deadline) {
      await nextTurn();
      this.beginWaiting();
      hasTime = this.timeoutMs() !== 0;
    }
    clearTimeout(alive);
    return hasTime;
  }
}
