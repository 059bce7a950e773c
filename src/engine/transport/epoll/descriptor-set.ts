import { closeSync } from 'node:fs';
import { loadSystemCalls } from './system-calls.js';

/** One bit for each of 16 million descriptors. Pages with no bit set take no memory. */
const BYTES = 2 * 1024 * 1024;

/**
 * The sockets that a thread opened without Node, in memory that outlives the thread. When a thread ends, Node
 * closes only the sockets that it knows. A socket that kept listening would get its share of connections and
 * never respond.
 */
export class DescriptorSet {
  readonly #words: Int32Array;
  readonly #ioContext: Float64Array;

  constructor(readonly memory = new SharedArrayBuffer(BYTES)) {
    this.#words = new Int32Array(memory, Float64Array.BYTES_PER_ELEMENT);
    this.#ioContext = new Float64Array(memory, 0, 1);
  }

  /** The I/O context of the thread's transfers, or 0 if there is none. Like a socket, it outlives the thread. */
  get ioContext(): number {
    return this.#ioContext[0] ?? 0;
  }

  set ioContext(context: number) {
    this.#ioContext[0] = context;
  }

  closeIoContext(): void {
    const { ioContext } = this;
    this.ioContext = 0;
    if (ioContext !== 0) loadSystemCalls().destroyIoContext(ioContext);
  }

  add(fd: number): void {
    this.#words[fd >> 5] = (this.#words[fd >> 5] ?? 0) | (1 << fd);
  }

  /** Call this before closing the descriptor. Afterwards, another thread may reuse its number. */
  delete(fd: number): void {
    this.#words[fd >> 5] = (this.#words[fd >> 5] ?? 0) & ~(1 << fd);
  }

  /** Must be called only after the thread has exited. */
  closeAll(): void {
    const words = this.#words;
    for (let index = 0; index < words.length; index++) {
      while (words[index] !== 0) {
        const fd = 32 * index + 31 - Math.clz32(words[index] ?? 0);
        this.delete(fd);
        closeSync(fd);
      }
    }
    this.closeIoContext();
  }
}
