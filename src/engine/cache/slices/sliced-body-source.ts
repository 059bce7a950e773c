import { FAILED, PENDING } from '../../transport/transport.js';
import type { Exchange, ResponseSource } from '../../exchange/exchange.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import { BodyChunk } from '../../exchange/body/body-chunk.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import type { ResponseLayout, BodyPart } from '../hits/conditional-response.js';
import { MAX_VIEW_BYTES } from '../stores/limits.js';
import type { HeldSlice } from './held-slice.js';

/** Provides the slices of a response. */
export interface SliceSource {
  /**
   * Returns the slice that contains `offset`. If it is neither stored nor arriving, returns undefined, starts
   * a fetch and calls `arriving` later: with false if the fetch failed, otherwise the slice can be taken.
   */
  take(offset: number, arriving: (isThere: boolean) => void): HeldSlice | undefined;
  /** Restarts the request, because a slice is unavailable and nothing was sent yet. */
  startOver(): void;
}

/** A client that does not read must not keep a slice in memory beside the store. */
const COPIED_BYTES = 64 * 1024;

/** Sends ranges of a sliced response, one slice after the other, as fast as the client reads them. */
export class SlicedBodySource implements ResponseSource {
  readonly #exchange: Exchange;
  readonly #source: SliceSource;
  readonly #chunk = new BodyChunk();
  #head: ResponseHead | undefined;
  #parts: readonly BodyPart[];
  /** The slice that the client has not finished reading. */
  #held: HeldSlice | undefined;
  #isOver = false;

  constructor(exchange: Exchange, source: SliceSource, { head, parts }: ResponseLayout) {
    this.#exchange = exchange;
    this.#source = source;
    this.#head = head;
    this.#parts = parts;
  }

  /** Sends until the client applies backpressure or a slice has to be fetched. */
  resume(): void {
    this.#release();
    let canGoOn = !this.#isOver && !this.#exchange.closed;
    while (canGoOn) {
      const [part, ...rest] = this.#parts;
      if (part && !Buffer.isBuffer(part)) canGoOn = this.#sendRange(part, rest);
      else canGoOn = this.#send(part ?? EMPTY, rest);
    }
  }

  cancel(): void {
    this.#isOver = true;
    this.#release();
  }

  #sendRange({ first, last }: ByteRange, rest: readonly BodyPart[]): boolean {
    const slice = this.#source.take(first, (isThere) => {
      if (isThere) this.resume();
      else this.#break();
    });
    if (!slice) return false;
    const most = first + (slice.isArriving ? COPIED_BYTES : MAX_VIEW_BYTES);
    const end = Math.min(last + 1, slice.first + slice.available, most);
    if (end <= first) {
      this.#await(slice);
      return false;
    }
    this.#held = slice;
    const left = end > last ? rest : [{ first: end, last }, ...rest];
    const bytes = slice.body.subarray(first - slice.first, end - slice.first);
    return this.#send(slice.isArriving ? Buffer.from(bytes) : bytes, left);
  }

  #await(slice: HeldSlice): void {
    if (slice.isBroken) this.#break();
    else
      slice.whenMore(() => {
        this.resume();
      });
  }

  #break(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#head) this.#source.startOver();
    else this.#exchange.respondAbort('a slice of the response could not be fetched');
  }

  /** Returns whether the client accepts more data. */
  #send(bytes: Buffer, left: readonly BodyPart[]): boolean {
    const exchange = this.#exchange;
    const head = this.#head;
    const isLast = left.length === 0;
    this.#parts = left;
    this.#head = undefined;
    this.#isOver = isLast;
    const chunk = this.#chunk.set(bytes, 0, bytes.length, isLast);
    const outcome = head ? exchange.respondHead(head, chunk, this) : exchange.respondData(chunk);
    if (outcome !== PENDING) this.#release();
    return outcome !== PENDING && outcome !== FAILED && !isLast;
  }

  #release(): void {
    this.#held?.release();
    this.#held = undefined;
  }
}

const EMPTY = Buffer.alloc(0);
