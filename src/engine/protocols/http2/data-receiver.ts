import { PROTOCOL_ERROR } from './frame.js';
import { inboundGather } from './inbound-gather.js';

/** What the receiver needs of a stream. */
interface ReceivingStream {
  readonly id: number;
  readonly gone: boolean;
  readonly remoteClosed: boolean;
  /** @returns false if the body is longer than its content-length. */
  countReceived(length: number): boolean;
  /** Records consumed bytes that count towards flow control. */
  consume(length: number): void;
  /** Marks the message as complete. @returns false if it is shorter than its content-length. */
  endRemote(): boolean;
}

/** What the receiver needs of its connection. */
export interface DataReceiverHost<S extends ReceivingStream> {
  /** Delivers the gathered data to a stream. */
  takeGathered(stream: S, last: boolean): void;
  onStreamError(id: number, code: number, detail: string): void;
}

/**
 * Delivers the DATA frames of one connection to its streams. Consecutive frames of a stream are gathered into
 * one chunk, which is delivered by the end of the read. The gather buffer is shared by the whole thread, so
 * its contents must be delivered or dropped before another stream's data is added.
 */
export class DataReceiver<S extends ReceivingStream> {
  readonly #host: DataReceiverHost<S>;
  /** The stream of the frame that is being read. */
  #stream: S | undefined = undefined;
  /** Padding of that frame, which flow control counts. */
  #overhead = 0;
  #gathering: S | undefined = undefined;

  constructor(host: DataReceiverHost<S>) {
    this.#host = host;
  }

  /** Called at the start of a frame for the stream. */
  begin(stream: S, overhead: number): void {
    this.#stream = stream;
    this.#overhead = overhead;
  }

  /** Receives a part of the current frame. `last` is true if the message ends with it. */
  receive(buffer: Buffer, start: number, end: number, last: boolean): void {
    const stream = this.#stream;
    if (stream === undefined || stream.gone) return;
    if (this.#overhead > 0) {
      stream.consume(this.#overhead);
      this.#overhead = 0;
    }
    if (!stream.countReceived(end - start)) {
      this.#host.onStreamError(stream.id, PROTOCOL_ERROR, 'body longer than its content-length');
      return;
    }
    if (this.#gathering !== stream) this.gatherFor(stream);
    this.#append(stream, buffer, start, end);
    if (!last) return;
    if (stream.endRemote()) this.flush();
    else this.#host.onStreamError(stream.id, PROTOCOL_ERROR, 'body shorter than its content-length');
  }

  #append(stream: S, buffer: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      const taken = inboundGather.append(buffer, at, end);
      at += taken;
      if (taken === 0) this.gatherFor(stream);
    }
  }

  /**
   * Delivers the data gathered so far, and starts a new chunk for `stream`. The next `flush` calls
   * `takeGathered` for that stream even if no DATA has arrived, which delivers a head that was held back.
   */
  gatherFor(stream: S): void {
    this.flush();
    this.#gathering = stream;
  }

  isGatheringFor(stream: S): boolean {
    return this.#gathering === stream;
  }

  /** Delivers the gathered data. */
  flush(): void {
    const stream = this.#gathering;
    if (stream === undefined) return;
    this.#gathering = undefined;
    this.#host.takeGathered(stream, stream.remoteClosed);
    inboundGather.expire();
  }

  /** Discards the gathered data. */
  drop(): void {
    if (this.#gathering === undefined) return;
    this.#gathering = undefined;
    inboundGather.clear();
  }

  end(): void {
    this.#stream = undefined;
    this.drop();
  }
}
