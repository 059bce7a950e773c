import type { Transform } from 'node:stream';

import type { ContentCoding } from '../../../../shared/ir/http.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../../transport/transport.js';
import { ENCODERS } from './encoders.js';
import type { DownstreamStream } from '../downstream/downstream.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import { BodyChunk } from '../body/body-chunk.js';
import { StreamWrapper } from '../body/stream-wrapper.js';
import { failCompression, type StreamOwner } from './compressed-stream.js';

/**
 * The fallback for `CompressedStream`, which uses only Node's documented streams. Until a chunk is sent, its producer
 * waits as it would for a slow client.
 */
export class ThreadPoolStream extends StreamWrapper {
  readonly #exchange: StreamOwner;
  readonly #encoder: Transform;
  readonly #output: Buffer[] = [];
  /** The response head, held until the first compressed bytes are ready. */
  #head: ResponseHead | undefined;
  #trailers: Fields | undefined;
  /** The number of writes that the encoder has not finished, including the final `end`. */
  #working = 0;
  /** The encoder has output that has not been sent. */
  #isDue = false;
  /** The client has not accepted the last write yet. */
  #isHeldUp = false;
  #isReleased = false;

  constructor(stream: DownstreamStream, exchange: StreamOwner, coding: ContentCoding) {
    super(stream);
    this.#exchange = exchange;
    this.#encoder = ENCODERS[coding]
      .stream()
      .on('data', (bytes: Buffer) => this.#output.push(bytes))
      .on('end', this.#onEncoded)
      .on('error', (error) => {
        if (!this.#isReleased) failCompression(stream, exchange, error);
      });
  }

  /** Holds the head, which must already describe the compressed body, until the first bytes are ready. */
  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.#head = head;
    return this.sendData(chunk);
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    // Copy the chunk, because it is released if the client disconnects while the encoder still reads it.
    const bytes = Buffer.allocUnsafe(chunk.length);
    chunk.copyTo(bytes, 0);
    this.#working++;
    if (chunk.last) this.#encoder.end(bytes);
    else this.#encoder.write(bytes, this.#onEncoded);
    return PENDING;
  }

  /** Trailers are sent asynchronously, like a chunk. */
  override sendTrailers(fields: Fields): void {
    this.#trailers = fields.toList();
    this.sendData(new BodyChunk().clear(true));
  }

  /**
   * Called when the client's connection has drained. Returns true if the exchange may send the next chunk.
   */
  drained(): boolean {
    this.#isHeldUp = false;
    return this.#working === 0 && (!this.#isDue || this.#send());
  }

  readonly #onEncoded = (): void => {
    if (this.#isReleased) return;
    // Flush the encoder's buffered output: each `read` emits it as a `data` event.
    while (this.#encoder.read() !== null);
    this.#working--;
    this.#isDue = true;
    if (this.#working === 0 && !this.#isHeldUp && this.#send()) this.#exchange.onResponseDrain();
  };

  /** Writes the compressed output to the client. Returns false if the write is pending or has failed. */
  #send(): boolean {
    const head = this.#head;
    const trailers = this.#trailers;
    const bytes = Buffer.concat(this.#output.splice(0));
    this.#head = undefined;
    this.#isDue = false;
    const chunk = new BodyChunk().set(bytes, 0, bytes.length, this.#encoder.writableEnded && !trailers);
    const outcome = head ? this.stream.sendHead(head, chunk) : this.stream.sendData(chunk);
    this.#isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.#exchange.onRequestAbort('the client disconnected');
    else if (trailers) this.stream.sendTrailers(trailers);
    return outcome === WRITTEN;
  }

  /**
   * Ignores error trailers. They would end the response cleanly although compressed bytes are still buffered
   * here.
   */
  override abort(): void {
    this.stream.abort();
  }

  override release(): void {
    this.#isReleased = true;
    this.#encoder.destroy();
    this.stream.release();
  }
}
