/** A slice that a response reads from, until `release`. */
export interface HeldSlice {
  /** Offset of its first byte in the response. */
  readonly first: number;
  readonly body: Buffer;
  /** Bytes of the body that are there; all of them, unless it is still on its way. */
  readonly available: number;
  /** The slice is still arriving. Retaining any of its bytes retains all of its memory. */
  readonly isArriving: boolean;
  /** No more will come. */
  readonly isBroken: boolean;
  /** Calls back once, when more is there or none will come. */
  whenMore(callback: () => void): void;
  release(): void;
}

/** A slice that the backend is sending: read while it grows. */
export class ArrivingSlice implements HeldSlice {
  readonly first: number;
  readonly body: Buffer;
  readonly isArriving = true;
  available = 0;
  isBroken = false;
  #waiting: (() => void)[] = [];

  constructor(first: number, length: number) {
    this.first = first;
    // Not from the pool of small buffers: a slice of it would keep its neighbours alive.
    this.body = Buffer.allocUnsafeSlow(length);
  }

  get isComplete(): boolean {
    return !this.isBroken && this.available === this.body.length;
  }

  /** More than was announced breaks it. */
  grow(bytes: Buffer): void {
    if (this.isBroken) return;
    if (this.available + bytes.length > this.body.length) {
      this.break();
      return;
    }
    bytes.copy(this.body, this.available);
    this.available += bytes.length;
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
