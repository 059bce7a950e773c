import type { CauseId } from '../../../shared/causes/causes.js';
import type { DownstreamContext, DownstreamStream } from '../../pipeline/exchange/downstream/downstream.js';
import type { InboundExchange } from '../../pipeline/exchange/exchange.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { TunnelEnd } from '../../pipeline/exchange/tunnel.js';
import { FAILED, PENDING, type FileSpan, type WriteOutcome } from '../../transport/transport.js';
import type { Http1Worker } from './http1-worker.js';
import type { RawRequestHead } from './raw-heads.js';
import { SERVING, type RequestReader } from './request-reader.js';
import { FRAMING_TUNNEL } from './response-encoder.js';
import type { ResponseWriter } from './response-writer.js';

/** The connection's interface for the request in progress. */
export interface StreamConnection {
  readonly context: DownstreamContext;
  /** The connection closes after the response in progress. */
  readonly isDraining: boolean;
  readonly isKeptAlive: boolean;
  /** The exchange resumes or pauses the body. */
  onBodyWanted(): void;
  onBodyHeld(): void;
  /** Part of the response was written. */
  onWritten(outcome: WriteOutcome): void;
  /** The gateway's direction of the tunnel has ended. */
  onTunnelOutputEnd(): void;
  /** The exchange has ended asynchronously, after the call that started it returned. */
  onReleased(): void;
  abort(): void;
  tunnelEnd(): TunnelEnd | undefined;
}

/**
 * The current request of a client connection, reused for each request. It holds the exchange, the response, and the
 * head, which is returned to the worker when the request ends.
 */
export class Http1DownstreamStream implements DownstreamStream {
  /** Of the latest response. */
  status = 0;
  readonly #connection: StreamConnection;
  readonly #worker: Http1Worker;
  readonly #requests: RequestReader;
  readonly #response: ResponseWriter;
  #exchange: InboundExchange | undefined;
  #head: RawRequestHead | undefined;
  #beginning = false;
  #released = false;

  constructor(
    connection: StreamConnection,
    worker: Http1Worker,
    requests: RequestReader,
    response: ResponseWriter,
  ) {
    this.#connection = connection;
    this.#worker = worker;
    this.#requests = requests;
    this.#response = response;
  }

  /** The namespace of the request in progress. */
  get namespace(): string | undefined {
    return this.#exchange?.rule?.namespace;
  }

  get context(): DownstreamContext {
    return this.#connection.context;
  }

  get written(): DownstreamStream['written'] {
    return this.#response;
  }

  // — the client —

  /** Starts the exchange with the part of the body received so far. Returns false if the exchange has already ended. */
  begin(head: RawRequestHead): boolean {
    const worker = this.#worker;
    worker.heads.handOver(head, this.#requests, this);
    this.#head = head;
    this.#response.reset(head);
    if (this.#requests.irregular) this.#response.close = true;
    this.#beginning = true;
    this.#released = false;
    const exchange = worker.runner.begin(this, head, worker.chunk);
    this.#beginning = false;
    if (this.#isReleased()) return false;
    this.#keep(exchange, head);
    return true;
  }

  /** Delivers the worker's chunk as the next part of the body. */
  deliverBody(): void {
    const { body, buffer } = this.#requests;
    const { chunk } = this.#worker;
    const exchange = this.#exchange;
    if (body.irregular) this.#response.close = true;
    if (exchange && (chunk.length > 0 || chunk.last)) {
      if (exchange.onRequestData(chunk) === PENDING && this.#exchange) buffer.borrowed = true;
    }
    if (body.trailers && !body.active) this.#exchange?.onRequestTrailers(body.trailers);
  }

  /** The client's direction of the tunnel has ended. */
  endTunnelInput(): void {
    this.#exchange?.onRequestData(this.#worker.chunk.clear(true));
  }

  /** The response may flow again. */
  drained(): void {
    this.#exchange?.onResponseDrain();
  }

  /** Called when the client has closed. Returns true if the exchange continues, to deliver the request. */
  outlivesClient(): boolean {
    return this.#exchange?.outlivesClient?.() ?? false;
  }

  /** The exchange gets no further calls after this returns. */
  lose(detail: string, cause?: CauseId): void {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    exchange?.onRequestAbort(detail, cause);
  }

  /** Releases the head, which is no longer read. */
  giveHead(): void {
    const head = this.#head;
    if (!head) return;
    this.#head = undefined;
    this.#worker.heads.release(head, this);
  }

  // — the exchange —

  sendInformational(head: ResponseHead): void {
    if (this.#requests.phase === SERVING) this.#response.informational(head);
  }

  sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const requests = this.#requests;
    const response = this.#response;
    if (requests.phase !== SERVING) return FAILED;
    if (this.#isLastResponse(head)) response.close = true;
    // RFC 9110 section 10.1.1: a client that did not get 100 Continue may or may not send the body now.
    if (requests.continueDue || (chunk.last && requests.isRestLong)) response.close = true;
    this.status = head.status;
    const outcome = response.head(head, chunk);
    if (response.framing === FRAMING_TUNNEL) this.#requests.beginTunnel();
    return this.#written(outcome);
  }

  #isLastResponse({ status }: ResponseHead): boolean {
    const connection = this.#connection;
    if (connection.isDraining || this.#head?.close !== false) return true;
    // An NTLM or Negotiate challenge is valid only on its own connection, so a close would fail the login.
    return !connection.isKeptAlive && !(status === 401 && connection.context.logins);
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    if (this.#requests.phase !== SERVING) return FAILED;
    const outcome = this.#response.data(chunk);
    if (chunk.last && this.#response.framing === FRAMING_TUNNEL) this.#connection.onTunnelOutputEnd();
    return this.#written(outcome);
  }

  sendFile(span: FileSpan): WriteOutcome | undefined {
    if (this.#requests.phase !== SERVING) return FAILED;
    const outcome = this.#response.file(span);
    return outcome === undefined ? undefined : this.#written(outcome);
  }

  sendTrailers(fields: Fields): void {
    if (this.#requests.phase === SERVING) this.#written(this.#response.trailers(fields));
  }

  abort(): void {
    this.#connection.abort();
  }

  resumeBody(): void {
    const requests = this.#requests;
    if (requests.phase !== SERVING) return;
    requests.resume();
    if (requests.continueDue) {
      requests.continueDue = false;
      this.#response.continue();
    }
    this.#connection.onBodyWanted();
  }

  pauseBody(): void {
    this.#requests.held = true;
    this.#connection.onBodyHeld();
  }

  tunnelEnd(): TunnelEnd | undefined {
    return this.#connection.tunnelEnd();
  }

  release(): void {
    this.#exchange = undefined;
    this.#released = true;
    if (!this.#beginning) this.#connection.onReleased();
  }

  #isReleased(): boolean {
    return this.#released;
  }

  /** The exchange outlives this event-loop iteration, so it needs copies of what is in shared buffers. */
  #keep(exchange: InboundExchange, head: RawRequestHead): void {
    const { body, buffer } = this.#requests;
    this.#exchange = exchange;
    head.retain();
    if (body.trailers) exchange.onRequestTrailers(body.trailers);
    if (body.active) buffer.take();
  }

  #written(outcome: WriteOutcome): WriteOutcome {
    this.#connection.onWritten(outcome);
    return outcome;
  }
}
