import { BodyStore } from './body-store.js';
import type { BodyDecoder, RequestBodyTap } from '../exchange.js';
import type { Failure } from '../gateway-responses/failure.js';
import type { Fields } from '../message/fields.js';
import { BodyChunk } from './body-chunk.js';

/** How the wait for a body ends: with all of it, at the limit or the end of the memory budget, or with a disconnect. */
type CollectionEnd = 'whole' | 'partial' | 'aborted';

interface Collection {
  /**
   * The maximum number of bytes to collect. For optional request buffering, a function that says whether to
   * continue.
   */
  readonly limit: number | (() => boolean);
  readonly done: (end: CollectionEnd) => void;
}

/**
 * The exchange that owns the body. Its rule names the namespace that buffered bytes are charged to. The rule
 * is read on demand, because the body is created before routing.
 */
interface BodyOwner {
  readonly rule: { readonly namespace: string } | undefined;
}

/**
 * Whether a chunk is buffered: `required` if no backend has received it yet, `for-retry` if a retry may need
 * it, and otherwise `none`.
 */
export type Retention = 'required' | 'for-retry' | 'none';

/**
 * The incoming body of one request. It buffers the bytes that arrive before a backend is ready and those that
 * a retry may need, and passes chunks to mirrors.
 */
export class InboundBody {
  /** The number of payload bytes received. */
  bytes = 0;
  /** The last byte and any trailers have arrived. */
  done = false;
  trailers: Fields | undefined = undefined;
  /** The request was held back while its body was collected. */
  wasCollected = false;
  /** Chunks pass through it before `receive` gets them. */
  decoder: BodyDecoder | undefined = undefined;
  /** The chunk that arrived with the head. It is valid only during `HttpExchange.begin`. */
  #first: BodyChunk | undefined;
  /** A copy of the body from its first byte. Undefined once any part has been dropped. */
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

  /** Whether everything received so far is still available, so that it can be sent or resent. */
  get isComplete(): boolean {
    return this.bytes === 0 || this.#first !== undefined || this.#store?.bytes === this.bytes;
  }

  /**
   * Copies the first chunk if it has not been sent, because the codec reuses its buffer after `begin`
   * returns.
   */
  detach(): void {
    if (!this.#first) return;
    if (this.#first.length > 0) this.keepFirst();
    this.#first = undefined;
  }

  /** Replaces what has arrived with its decoded form. No backend may have received any of it. */
  decodeWith(decoder: BodyDecoder): Failure | undefined {
    if (this === NO_BODY) return undefined;
    this.decoder = decoder;
    const arrived = new BodyChunk();
    this.fill(arrived);
    arrived.last = this.done;
    const decoded = decoder.decode(arrived);
    if (!(decoded instanceof BodyChunk)) return decoded;
    if (decoded === arrived) return undefined;
    this.bytes = decoded.length;
    this.#dropStore();
    if (this.#first) this.#first = decoded;
    else this.#keep(decoded);
    return undefined;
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

  /** The buffered bytes, in a view that stays valid. They include the first chunk only after `detach`. */
  retain(): Buffer {
    return this.#store?.join() ?? EMPTY;
  }

  /** Points `chunk` at everything received so far. A callee must copy the bytes that it needs after its call. */
  fill(chunk: BodyChunk): void {
    const last = this.done && !this.trailers;
    if (this.#first) {
      const { buffer, start, end } = this.#first;
      chunk.set(buffer, start, end, last);
    } else if (this.#store) this.#store.lend(chunk, last);
    else chunk.clear(last);
  }

  /**
   * Records a chunk that arrived after the head. If the memory budget is used up, the copy for a retry is dropped,
   * and a pending `collect` call ends with the partial body.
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

  /** Starts collecting the body for `done`. Returns true if more of it must be read first. */
  collect(limit: number, done: (body: Buffer | undefined, start?: Buffer) => void): boolean {
    return this.buffer(limit, (end) => {
      if (end === 'whole') done(this.retain());
      else done(undefined, end === 'partial' ? this.retain() : undefined);
    });
  }

  /** Like `collect`, for a caller that does not read the bytes. */
  buffer(limit: Collection['limit'], done: Collection['done']): boolean {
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
    collection?.done('aborted');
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
    collection.done(isTooLarge ? 'partial' : 'whole');
  }
}

const EMPTY = Buffer.alloc(0);

/** One immutable instance, shared by all requests without a body. */
export const NO_BODY = new InboundBody(new BodyChunk().clear(true), { rule: undefined });
NO_BODY.detach();
