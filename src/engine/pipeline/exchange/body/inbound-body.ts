import { BodyStore } from './body-store.js';
import type { RequestBodyTap } from '../exchange.js';
import type { Fields } from '../message/fields.js';
import { BodyChunk } from './body-chunk.js';

interface Collection {
  /** The most bytes that a step needs, or for optional buffering, whether it may go on. */
  readonly limit: number | (() => boolean);
  readonly done: (body: Buffer | undefined, start?: Buffer) => void;
}

/** The rule is known only after routing. */
interface BodyOwner {
  readonly rule: { readonly namespace: string } | undefined;
}

/** Why a chunk is kept: no backend has it yet, it may be needed for a retry, or not at all. */
export type Retention = 'required' | 'for-retry' | 'none';

/**
 * The incoming body of one request: the bytes received before a backend was ready, the bytes retained for a
 * retry, and any other listeners. It never buffers more than its limits plus one read.
 */
export class InboundBody {
  /** The number of payload bytes received. */
  bytes = 0;
  /** The last byte and any trailers have arrived. */
  done = false;
  trailers: Fields | undefined = undefined;
  /** The request has had to wait for its body. */
  wasCollected = false;
  /** First part, valid within `begin` only. */
  #first: BodyChunk | undefined;
  /** The body from its first byte, or undefined once it is no longer complete. */
  #store: BodyStore | undefined = undefined;
  #taps: RequestBodyTap[] | undefined = undefined;
  #collection: Collection | undefined = undefined;
  readonly #owner: BodyOwner;

  constructor(first: BodyChunk, owner: BodyOwner) {
    this.#owner = owner;
    this.#first = first;
    this.bytes = first.length;
    this.done = first.last;
  }

  /** Everything received so far can be sent (again). */
  get isComplete(): boolean {
    return this.bytes === 0 || this.#first !== undefined || this.#store?.bytes === this.bytes;
  }

  /** Called when `begin` returns. Copies the bytes that were not consumed. */
  detach(): void {
    if (!this.#first) return;
    if (this.#first.length > 0) this.keepFirst();
    this.#first = undefined;
  }

  /** Buffers the first part, which is about to be sent, for a retry. */
  keepFirst(): void {
    if (!this.#first || this.#store) return;
    this.#keep(this.#first);
  }

  /** Gives up the ability to resend the body, and returns its memory to the budget. */
  forget(): void {
    this.#dropStore();
    this.#first = undefined;
  }

  /** Takes the whole body back from a backend stream that had buffered it and could not send it. */
  restore(whole: Buffer): void {
    if (this.isComplete) return;
    this.#dropStore();
    this.#keep(new BodyChunk().set(whole, 0, whole.length, true));
  }

  /** Points `chunk` at everything received so far. */
  fill(chunk: BodyChunk): void {
    const last = this.done && !this.trailers;
    if (this.#first) {
      const { buffer, start, end } = this.#first;
      chunk.set(buffer, start, end, last);
    } else if (this.#store && this.#store.bytes > 0) {
      const bytes = this.#store.join();
      chunk.set(bytes, 0, bytes.length, last);
    } else chunk.clear(last);
  }

  /**
   * Records a chunk that arrived after `begin`. If the memory budget has no room, a retry or collection is abandoned.
   */
  receive(chunk: BodyChunk, retention: Retention): void {
    const wasComplete = this.isComplete;
    this.bytes += chunk.length;
    if (chunk.last) this.done = true;
    const isKept = wasComplete && retention !== 'none';
    const isOptional = typeof this.#collection?.limit === 'function';
    const isGranted = isKept && this.#keep(chunk, isOptional);
    if (!isKept || (!isGranted && retention === 'for-retry')) this.#dropStore();
    if (this.#taps) for (const tap of this.#taps) tap.onBody(chunk);
    this.#checkCollection(!isGranted);
  }

  receiveTrailers(trailers: Fields, last: BodyChunk): void {
    this.trailers = trailers;
    this.done = true;
    if (this.#taps) for (const tap of this.#taps) tap.onBody(last);
    this.#checkCollection();
  }

  tap(tap: RequestBodyTap, scratch: BodyChunk): void {
    if (!this.done) (this.#taps ??= []).push(tap);
    this.fill(scratch);
    if (scratch.length > 0 || this.done) {
      scratch.last = this.done;
      tap.onBody(scratch);
    }
  }

  /** Returns true if more of the body must be read. */
  collect(limit: Collection['limit'], done: Collection['done']): boolean {
    this.detach();
    this.#collection = { limit, done };
    this.#checkCollection();
    return this.isCollecting;
  }

  get isCollecting(): boolean {
    return this.#collection !== undefined;
  }

  abort(): void {
    const collection = this.#collection;
    this.#collection = undefined;
    if (this.#taps && !this.done) for (const tap of this.#taps) tap.onBodyAbort();
    collection?.done(undefined);
  }

  #keep(chunk: BodyChunk, isOptional = false): boolean {
    return (this.#store ??= new BodyStore('request-body', this.#owner.rule?.namespace)).add(
      chunk,
      isOptional,
    );
  }

  #dropStore(): void {
    this.#store?.release();
    this.#store = undefined;
  }

  #checkCollection(isOverBudget = false): void {
    const collection = this.#collection;
    if (!collection) return;
    const { limit } = collection;
    const fits = typeof limit === 'number' ? this.bytes <= limit : limit();
    const isTooLarge = !fits || isOverBudget;
    if (!isTooLarge && !this.done) return;
    this.#collection = undefined;
    this.wasCollected = this.bytes > 0;
    const received = this.#store?.join() ?? EMPTY;
    if (isTooLarge) collection.done(undefined, received);
    else collection.done(received);
  }
}

const EMPTY = Buffer.alloc(0);

/** The body of every request that has none: it never changes. */
export const NO_BODY = new InboundBody(new BodyChunk().clear(true), { rule: undefined });
NO_BODY.detach();
