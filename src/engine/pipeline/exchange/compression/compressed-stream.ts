import { reportCause } from '../../../../shared/causes/report-cause.js';
import { messageOf } from '../../../../shared/util/errors.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import { type Block, BLOCK_BYTES, BlockQueue } from '../body/block-queue.js';
import { BodyChunk } from '../body/body-chunk.js';
import { StreamWrapper } from '../body/stream-wrapper.js';
import type { DownstreamStream } from '../downstream/downstream.js';
import type { InboundExchange } from '../exchange.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { InlineEncoder } from './inline-encoders.js';

export type StreamOwner = Pick<InboundExchange, 'onResponseDrain' | 'onRequestAbort'>;

/** A flush costs about as much as this many bytes. */
const FLUSH_BYTES = 1024;

/**
 * Compresses the body between an exchange and its client. After one block of input, about half a millisecond, it lets
 * the event loop serve others. Meanwhile its producer waits as it would for a slow client.
 */
export class CompressedStream extends StreamWrapper {
  readonly #exchange: StreamOwner;
  readonly #encoder: InlineEncoder;
  /** Copies of the input that waits. A body filter and trailers do not wait for a drain, so their chunks cannot be kept. */
  readonly #input = new BlockQueue();
  /** The response head, held until the first compressed bytes are ready. */
  #head: ResponseHead | undefined = undefined;
  #trailers: Fields | undefined = undefined;
  /** The end of the body waits behind `#input`. */
  #isEndDue = false;
  /** The input that may be compressed before the next iteration of the event loop. */
  #allowedBytes = BLOCK_BYTES;
  /** The output that the client has not accepted yet. */
  #unsent: Block | undefined = undefined;
  #turn: NodeJS.Immediate | undefined = undefined;

  constructor(stream: DownstreamStream, exchange: StreamOwner, encoder: InlineEncoder) {
    super(stream);
    this.#exchange = exchange;
    this.#encoder = encoder;
  }

  /** The head must already describe the compressed body, and must not be reused. */
  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.#head = head;
    return this.sendData(chunk);
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    if (!this.#turn && !this.#unsent && chunk.length <= this.#allowedBytes) return this.#send(chunk);
    this.#input.push(chunk.view());
    this.#isEndDue = chunk.last;
    this.#continueLater();
    return PENDING;
  }

  /** Trailers are always sent later, and followed by a drain. */
  override sendTrailers(fields: Fields): void {
    this.#trailers = fields.toList();
    this.#isEndDue = true;
    this.#continueLater();
  }

  /** Called when the client's connection has drained. Returns true if the exchange may send the next chunk. */
  drained(): boolean {
    this.#unsent?.release();
    this.#unsent = undefined;
    if (this.#input.size === 0 && !this.#isEndDue && !this.#turn) return true;
    this.#continueLater();
    return false;
  }

  #continueLater(): void {
    if (!this.#unsent) this.#turn ??= setImmediate(CompressedStream.#continue, this);
  }

  static readonly #continue = (stream: CompressedStream): void => {
    stream.#sendNext();
  };

  #sendNext(): void {
    this.#turn = undefined;
    this.#allowedBytes = BLOCK_BYTES;
    const block = this.#input.shift();
    const isLast = this.#isEndDue && this.#input.size === 0;
    if (isLast) this.#isEndDue = false;
    const outcome = this.#send(block?.toChunk(isLast) ?? new BodyChunk().clear(isLast));
    block?.release();
    if (outcome === FAILED) this.#exchange.onRequestAbort('the client disconnected');
    else if (outcome !== WRITTEN) return;
    else if (this.#input.size > 0) this.#continueLater();
    else this.#exchange.onResponseDrain();
  }

  #send(input: BodyChunk): WriteOutcome {
    this.#allowedBytes -= input.length + FLUSH_BYTES;
    const output = this.#encode(input);
    if (!output) return FAILED;
    const head = this.#head;
    const trailers = input.last ? this.#trailers : undefined;
    this.#head = undefined;
    const chunk = output.toChunk(input.last && !trailers);
    const outcome = head ? this.stream.sendHead(head, chunk) : this.stream.sendData(chunk);
    if (outcome === FAILED) return FAILED;
    if (outcome === WRITTEN) output.release();
    else this.#unsent = output;
    if (trailers) this.stream.sendTrailers(trailers);
    return outcome;
  }

  #encode(input: BodyChunk): Block | undefined {
    try {
      return this.#encoder.encode(input);
    } catch (error) {
      failCompression(this.stream, this.#exchange, error);
      return undefined;
    }
  }

  /** Ignores error trailers. They would end the response cleanly although its compressed body is incomplete. */
  override abort(): void {
    this.#stop();
    this.stream.abort();
  }

  override release(): void {
    this.#stop();
    this.stream.release();
  }

  #stop(): void {
    clearImmediate(this.#turn);
    this.#turn = undefined;
    this.#isEndDue = false;
    // The connection may still read this block.
    this.#unsent = undefined;
    this.#input.clear();
    this.#encoder.close();
  }
}

export function failCompression(stream: DownstreamStream, exchange: StreamOwner, error: unknown): void {
  const message = messageOf(error);
  stream.abort();
  reportCause('compression-failed', stream.context, message);
  exchange.onRequestAbort(`the response cannot be compressed: ${message}`, 'compression-failed');
}
