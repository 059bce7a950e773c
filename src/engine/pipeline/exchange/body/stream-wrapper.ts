import type { WriteOutcome } from '../../../transport/transport.js';
import type { DownstreamContext, DownstreamStream, WrittenBytes } from '../downstream/downstream.js';
import type { Fields } from '../message/fields.js';
import type { ResponseHead } from '../message/heads.js';
import type { TunnelEnd } from '../tunnel.js';
import type { BodyChunk } from './body-chunk.js';

/**
 * Stands between an exchange and its client's stream, and forwards the calls that a subclass does not override. It offers
 * neither `sendFile` nor a tunnel end, because their bytes would bypass the subclass.
 */
export abstract class StreamWrapper implements DownstreamStream {
  readonly context: DownstreamContext;
  protected readonly stream: DownstreamStream;

  constructor(stream: DownstreamStream) {
    this.context = stream.context;
    this.stream = stream;
  }

  get written(): WrittenBytes | undefined {
    return this.stream.written;
  }

  abstract sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome;

  sendInformational(head: ResponseHead): void {
    this.stream.sendInformational(head);
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    return this.stream.sendData(chunk);
  }

  sendTrailers(fields: Fields): void {
    this.stream.sendTrailers(fields);
  }

  abort(errorTrailers?: Fields): void {
    this.stream.abort(errorTrailers);
  }

  resumeBody(): void {
    this.stream.resumeBody();
  }

  pauseBody(): void {
    this.stream.pauseBody();
  }

  tunnelEnd(): TunnelEnd | undefined {
    return undefined;
  }

  release(): void {
    this.stream.release();
  }
}
