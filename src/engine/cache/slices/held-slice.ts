import { copyBytes } from '../../transport/copy-bytes.js';

/** A slice that a response reads from, until `release`. */
export interface HeldSlice {
  /** The offset of the slice's first byte in the response. */
  readonly first: number;
  readonly body: Buffer;
  /** The number of bytes available. This is the whole slice unless it is still arriving. */
  readonly available: number;
  /** The slice is still arriving. Retaining any of its bytes retains all of its memory. */
  readonly isArriving: boolean;
  /** The transfer failed, so no more bytes will arrive. */
  readonly isBroken: boolean;
  /** Calls back once, when more bytes are available or the transfer has failed. */
  whenMore(callback: () => void): void;
  release(): void;
}

/** A slice that the backend is still sending. It can be read while it grows. */
export class ArrivingSlice implements HeldSlice {
  readonly first: number;
  readonly body: Buffer;
  readonly isArriving = true;
  available = 0;
  isBroken = false;
  #waiting: (() => void)[] = [];

  constructor(first: number, length: number) {
    this.first = first;
    // Avoids Node's pool of small buffers, where a view would keep the neighbouring buffers alive.
    this.body = Buffer.allocUnsafeSlow(length);
  }

  get isComplete(): boolean {
    return !this.isBroken && this.available === this.body.length;
  }

  /** Receiving more bytes than announced marks the slice as broken. */
  grow(bytes: Buffer): void {
    if (this.isBroken) return;
    if (this.available + bytes.length > this.body.length) {
      this.break();
      return;
    }
    this.available = copyBytes(bytes, this.body, this.available);
    this.#notify();
  }

  break(): void {
    this.isBroken = true;
    this.#notify();
  }

  whenMore(callback: () => void): void {
    this.#waiting.push(callback);
  }

  release(): void {
    // The garbage collector keeps it alive while it is referenced.
  }

  #notify(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const callback of waiting) callback();
  }
}
