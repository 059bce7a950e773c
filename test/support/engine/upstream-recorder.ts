import type { Fields } from '../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainRequestHead,
  type RequestHeadInit,
  type ResponseHead,
} from '../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import {
  ANY,
  type EndpointConnector,
  type Reuse,
  type UpstreamHandler,
  type UpstreamStream,
} from '../../../src/engine/pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../../src/engine/pipeline/exchange/backend/upstream-failure.js';
import { PENDING, WRITTEN, type WriteOutcome } from '../../../src/engine/transport/transport.js';
import { until } from '../until.js';

/** Opens a request and records what comes back. */
export class UpstreamRecorder implements UpstreamHandler {
  readonly informational: number[] = [];
  status = 0;
  fields: readonly string[] = [];
  readonly parts: Buffer[] = [];
  trailers: readonly string[] | undefined;
  failure: UpstreamFailure | undefined;
  ended = false;
  drains = 0;
  /** Return `PENDING` for every chunk. */
  isSlow = false;
  readonly stream: UpstreamStream;

  constructor(
    connector: Pick<EndpointConnector, 'open'>,
    init: Partial<RequestHeadInit> = {},
    body?: Buffer,
    reuse: Reuse = ANY,
  ) {
    const head = new PlainRequestHead({
      method: 'GET',
      scheme: 'http',
      authority: 'a.test',
      path: '/',
      ...init,
    });
    const chunk = body
      ? new BodyChunk().set(body, 0, body.length, true)
      : new BodyChunk().clear(init.contentLength !== -1);
    this.stream = connector.open({ head, chunk, reuse, namespace: undefined }, this);
  }

  get body(): string {
    return Buffer.concat(this.parts).toString('latin1');
  }

  send(text: string | Buffer, last = false): WriteOutcome {
    const bytes = Buffer.from(text);
    return this.stream.sendData(new BodyChunk().set(bytes, 0, bytes.length, last));
  }

  async over(): Promise<this> {
    await until(() => this.ended || this.failure !== undefined, 1);
    return this;
  }

  onUpstreamInformational(head: ResponseHead): void {
    this.informational.push(head.status);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.status = head.status;
    this.fields = head.fields.toList().toFlat();
    return this.onUpstreamData(chunk);
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    this.parts.push(chunk.copy());
    if (chunk.last) this.ended = true;
    return this.isSlow && chunk.length > 0 ? PENDING : WRITTEN;
  }

  onUpstreamTrailers(fields: Fields): void {
    this.trailers = fields.toList().toFlat();
    this.ended = true;
  }

  onUpstreamDrain(): void {
    this.drains++;
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    this.failure = failure;
  }
}
