import { Timer, type TimerWheel } from '../../../base/time/timer-wheel.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import { ByteAllowance, type ResponsePace } from './byte-allowance.js';
import type { DownstreamStream } from '../downstream/downstream.js';
import type { InboundExchange } from '../exchange.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import { BodyChunk } from './body-chunk.js';
import { StreamWrapper } from './stream-wrapper.js';

class AllowanceTimer extends Timer {
  readonly #stream: PacedStream;

  constructor(stream: PacedStream) {
    super();
    this.#stream = stream;
  }

  override expire(): void {
    this.#stream.onAllowance();
  }
}

/**
 * Limits the bandwidth between an exchange and its client. A chunk that exceeds the current allowance is sent
 * in parts. Until the last part is sent, its producer waits as it would for a slow client.
 */
export class PacedStream extends StreamWrapper {
  /** The number of body bytes sent. */
  sent = 0;
  readonly #exchange: Pick<InboundExchange, 'onResponseDrain' | 'onRequestAbort'>;
  readonly #wheel: TimerWheel;
  readonly #allowances: readonly ByteAllowance[];
  readonly #timer = new AllowanceTimer(this);
  readonly #part = new BodyChunk();
  /** The data that remains to be sent. */
  readonly #rest = new BodyChunk();
  #isHolding = false;
  #trailers: Fields | undefined;
  /** The client has not accepted the last write yet. */
  #isHeldUp = false;

  constructor(
    stream: DownstreamStream,
    exchange: Pick<InboundExchange, 'onResponseDrain' | 'onRequestAbort'>,
    wheel: TimerWheel,
    paces: readonly ResponsePace[],
  ) {
    super(stream);
    this.#exchange = exchange;
    this.#wheel = wheel;
    const now = wheel.now();
    this.#allowances = paces.map((pace) => new ByteAllowance(pace, now));
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.#hold(chunk);
    return this.#outcomeOf(this.stream.sendHead(head, this.#cut()));
  }

  /** Whether part of the body is still waiting for its allowance. */
  get isHolding(): boolean {
    return this.#isHolding;
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    if (this.#isHolding) {
      // A chunk can arrive while another is held: a body filter flushes its last bytes before the trailers,
      // which do not wait for a drain.
      const bytes = Buffer.concat([this.#rest.view(), chunk.view()]);
      this.#rest.set(bytes, 0, bytes.length, chunk.last);
      return PENDING;
    }
    this.#hold(chunk);
    return this.#sendRest();
  }

  override sendTrailers(fields: Fields): void {
    if (this.#isHolding) this.#trailers = fields.toList();
    else this.stream.sendTrailers(fields);
  }

  /**
   * Called when the client's connection has drained. Returns true if the exchange may send the next chunk.
   */
  drained(): boolean {
    this.#isHeldUp = false;
    if (this.#isHolding) this.#wait();
    return !this.#isHolding;
  }

  onAllowance(): void {
    const outcome = this.#sendRest();
    if (outcome === FAILED) this.#exchange.onRequestAbort('the client disconnected');
    else if (outcome === WRITTEN) this.#exchange.onResponseDrain();
  }

  #hold({ buffer, start, end, last, pooled }: BodyChunk): void {
    this.#rest.set(buffer, start, end, last).pooled = pooled;
    this.#isHolding = true;
  }

  #sendRest(): WriteOutcome {
    const part = this.#cut();
    if (part.length === 0 && !part.last && this.#isHolding) {
      this.#wait();
      return PENDING;
    }
    return this.#outcomeOf(this.stream.sendData(part));
  }

  /** Removes and returns the part of the held data that the bandwidth limit allows now. */
  #cut(): BodyChunk {
    const { buffer, start, last, pooled, length } = this.#rest;
    const now = this.#wheel.now();
    const allowed = Math.min(...this.#allowances.map((allowance) => allowance.available(now)));
    const bytes = Math.min(length, Math.max(0, allowed));
    this.#isHolding = bytes < length;
    this.#part.set(buffer, start, start + bytes, last && !this.#isHolding);
    if (this.#isHolding) this.#rest.start += bytes;
    else this.#part.pooled = pooled;
    for (const allowance of this.#allowances) allowance.take(bytes);
    this.sent += bytes;
    return this.#part;
  }

  #outcomeOf(outcome: WriteOutcome): WriteOutcome {
    this.#isHeldUp = outcome === PENDING;
    if (outcome === FAILED) return FAILED;
    if (this.#isHolding) {
      if (!this.#isHeldUp) this.#wait();
      return PENDING;
    }
    if (this.#trailers) this.stream.sendTrailers(this.#trailers);
    return outcome;
  }

  #wait(): void {
    const now = this.#wheel.now();
    this.#wheel.arm(this.#timer, Math.max(0, ...this.#allowances.map((allowance) => allowance.waitMs(now))));
  }

  override abort(errorTrailers?: Fields): void {
    this.#wheel.remove(this.#timer);
    this.stream.abort(errorTrailers);
  }

  override release(): void {
    this.#wheel.remove(this.#timer);
    this.stream.release();
  }
}
