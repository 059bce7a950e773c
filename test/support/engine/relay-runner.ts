import { type RefusalId, statusOfCause } from '../../../src/shared/causes/causes.js';
import type { DownstreamStream } from '../../../src/engine/pipeline/exchange/downstream/downstream.js';
import type { InboundExchange } from '../../../src/engine/pipeline/exchange/exchange.js';
import type { ExchangeRunner } from '../../../src/engine/pipeline/exchange/exchange-runner.js';
import type { Fields } from '../../../src/engine/pipeline/exchange/message/fields.js';
import { FieldList } from '../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainResponseHead,
  type RequestHead,
  type ResponseHead,
} from '../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import {
  ANY,
  type UpstreamHandler,
  type UpstreamStream,
} from '../../../src/engine/pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../../src/engine/pipeline/exchange/backend/upstream-failure.js';
import type { Http2Connector } from '../../../src/engine/protocols/http2/connector.js';
import { WRITTEN, type WriteOutcome } from '../../../src/engine/transport/transport.js';

/** Relays every request to one connector: what an exchange does when nothing is configured. */
export class RelayRunner implements ExchangeRunner {
  readonly exchanges: Relay[] = [];
  readonly rejected: number[] = [];

  constructor(readonly connector: Http2Connector) {}

  begin(stream: DownstreamStream, head: RequestHead, chunk: BodyChunk): InboundExchange {
    const relay = new Relay(this.connector, stream, head, chunk);
    this.exchanges.push(relay);
    return relay;
  }

  reject(_context: unknown, cause: RefusalId): void {
    this.rejected.push(statusOfCause(cause));
  }
}

export class Relay implements InboundExchange, UpstreamHandler {
  readonly failures: UpstreamFailure[] = [];
  aborted: string | undefined;
  readonly #upstream: UpstreamStream;
  #headSent = false;
  #over = false;

  constructor(
    connector: Http2Connector,
    readonly stream: DownstreamStream,
    readonly head: RequestHead,
    chunk: BodyChunk,
  ) {
    this.#upstream = connector.open({ head, chunk, reuse: ANY, namespace: undefined }, this);
    if (head.expectContinue) stream.resumeBody();
  }

  onRequestData(chunk: BodyChunk): WriteOutcome {
    return this.#upstream.sendData(chunk);
  }

  onRequestTrailers(fields: Fields): void {
    this.#upstream.sendTrailers(fields);
  }

  onRequestAbort(detail: string): void {
    if (this.#over) return;
    this.aborted = detail;
    this.#over = true;
    this.#upstream.abort();
  }

  onResponseDrain(): void {
    this.#upstream.resume();
  }

  onUpstreamInformational(head: ResponseHead): void {
    this.stream.sendInformational(head);
  }

  onUpstreamHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.#headSent = true;
    return this.stream.sendHead(head, chunk);
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    return this.stream.sendData(chunk);
  }

  onUpstreamTrailers(fields: Fields): void {
    this.stream.sendTrailers(fields);
  }

  onUpstreamDrain(): void {
    this.stream.resumeBody();
  }

  onUpstreamFailure(failure: UpstreamFailure): void {
    this.failures.push(failure);
    if (this.#over) return;
    this.#over = true;
    if (this.#headSent) this.stream.abort();
    else {
      const head = new PlainResponseHead(502, new FieldList(['x-failure', failure.kind]));
      this.stream.sendHead(head, new BodyChunk().clear(true));
    }
  }
}

export interface ScriptedResponse {
  readonly status: number;
  readonly fields?: readonly string[];
  readonly body?: Buffer;
  readonly trailers?: readonly string[];
}

/** Reads every request to its end and sends a scripted response. */
export class RespondingRunner implements ExchangeRunner {
  readonly exchanges: RespondingStub[] = [];
  readonly rejected: number[] = [];

  constructor(readonly script: (exchange: RespondingStub) => ScriptedResponse) {}

  begin(stream: DownstreamStream, head: RequestHead, chunk: BodyChunk): InboundExchange {
    const exchange = new RespondingStub(this.script, stream, head);
    this.exchanges.push(exchange);
    if (chunk.last) exchange.onRequestData(chunk);
    else {
      exchange.body.push(chunk.copy());
      if (head.expectContinue) stream.resumeBody();
    }
    return exchange;
  }

  reject(_context: unknown, cause: RefusalId): void {
    this.rejected.push(statusOfCause(cause));
  }
}

export class RespondingStub implements InboundExchange {
  readonly body: Buffer[] = [];
  trailers: readonly string[] | undefined;
  aborted: string | undefined;
  drained = 0;

  constructor(
    readonly script: (exchange: RespondingStub) => ScriptedResponse,
    readonly stream: DownstreamStream,
    readonly head: RequestHead,
  ) {}

  onRequestData(chunk: BodyChunk): WriteOutcome {
    this.body.push(chunk.copy());
    if (chunk.last) this.#sendResponse();
    return WRITTEN;
  }

  onRequestTrailers(fields: Fields): void {
    this.trailers = fields.toList().toFlat();
    this.#sendResponse();
  }

  onRequestAbort(detail: string): void {
    this.aborted = detail;
  }

  onResponseDrain(): void {
    this.drained++;
  }

  #sendResponse(): void {
    const { status, fields = [], body = Buffer.alloc(0), trailers } = this.script(this);
    const chunk = new BodyChunk().set(body, 0, body.length, trailers === undefined);
    this.stream.sendHead(new PlainResponseHead(status, new FieldList([...fields]), body.length), chunk);
    if (trailers) this.stream.sendTrailers(new FieldList([...trailers]));
  }
}
