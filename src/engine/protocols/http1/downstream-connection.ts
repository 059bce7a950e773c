import { reportCause } from '../../../shared/causes/report-cause.js';
import { CAUSES, type CauseId, type RefusalId } from '../../../shared/causes/causes.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import { LINGER_PERIOD_MS, lingerPeriods, SHORT_LINGER_PERIODS } from '../../base/time/lingering.js';
import { Timer } from '../../base/time/timer-wheel.js';
import type { TunnelCodec, TunnelEnd } from '../../pipeline/exchange/tunnel.js';
import { FAILED, PENDING } from '../../transport/transport.js';
import type { Connection, TransportError, WriteOutcome } from '../../transport/transport.js';
import { Http1DownstreamStream, type StreamConnection } from './downstream-stream.js';
import type { Http1Worker } from './http1-worker.js';
import type { RawRequestHead } from './raw-heads.js';
import {
  AWAITING_HEAD,
  BAD_REQUEST,
  BODY,
  BROKEN_BODY,
  CLOSED,
  DISCARDED,
  DISCARDING,
  ENDLESS,
  HEAD_BEGUN,
  LINGERING,
  NO_HTTP,
  NOTHING,
  PREFACE,
  REQUEST,
  RequestReader,
  SERVING,
  type ReadEvent,
} from './request-reader.js';
import { FRAMING_CLOSE, FRAMING_TUNNEL } from './response-encoder.js';
import { ResponseWriter } from './response-writer.js';
import {
  type Evictable,
  IDLE_GRACE_MS,
  isMoving,
  OPENING_GRACE_MS,
} from '../../base/time/idle-connections.js';
import { expireBytes } from '../../transport/pool.js';
import { stalledMsOf } from '../../transport/tcp-info.js';

/** At a shutdown, input that waits for the worker has this long to turn out to be a request. */
const UNREAD_INPUT_MS = 4_000;

/**
 * A client's HTTP/1.1 connection. Requests are handled one after the other (RFC 9112 section 9.3.2), and each is handed
 * to the runner.
 *
 * It turns bytes into exchanges and writes their responses in order. It must not depend on routes, filters or backends.
 */
export class Http1DownstreamConnection extends Timer implements StreamConnection, TunnelCodec, Evictable {
  rosterIndex = -1;
  isDraining = false;
  isKeptAlive = true;
  readonly context: DownstreamContext;
  readonly #worker: Http1Worker;
  readonly #transport: Connection;
  readonly #requests: RequestReader;
  readonly #response: ResponseWriter;
  readonly #stream: Http1DownstreamStream;
  /** True within {@link #process}, which then starts the next request itself. */
  #busy = false;
  /** The client has announced that it will send nothing after the current request, which has no body. */
  #final = false;
  /** The client sent FIN. */
  #ended = false;
  /** The transport closes as soon as the kernel has all bytes. */
  #closing = false;
  /** Input has arrived in the current period of lingering. */
  #hasRead = false;
  #lingerPeriods = 0;

  constructor(worker: Http1Worker, transport: Connection, context: DownstreamContext) {
    super();
    this.#worker = worker;
    this.#transport = transport;
    this.context = context;
    this.#requests = new RequestReader(worker, transport, context);
    this.#response = new ResponseWriter(worker, transport);
    this.#stream = new Http1DownstreamStream(this, worker, this.#requests, this.#response);
  }

  /** Starts reading. `received` holds bytes that were already read, for example after a PROXY header. */
  start(received: Buffer): void {
    this.#transport.handler = this;
    this.#requests.buffer.share();
    this.#worker.wheel.arm(this, this.context.settings.readHeaderTimeoutMs);
    if (received.length > 0) {
      this.#requests.buffer.put(Buffer.from(received));
      this.#process();
    }
    this.#requests.setReading();
  }

  /** The next response head has `Connection: close`. A close without that notice would race with the client's next request. */
  endKeepAlive(): void {
    if (this.isDraining || !this.isKeptAlive || this.#requests.phase === CLOSED) return;
    this.isKeptAlive = false;
    reportCause('connection-drained', this.context);
  }

  /** Closes now when no request is in progress, else after its response. */
  drain(): void {
    if (!this.isDraining && this.isKeptAlive) reportCause('connection-drained', this.context);
    this.isDraining = true;
    const { phase, buffer } = this.#requests;
    if (phase !== AWAITING_HEAD || buffer.ahead || this.#response.pending) return;
    if (this.#transport.hasInput?.() === true) this.#worker.wheel.arm(this, UNREAD_INPUT_MS);
    else this.#finish();
  }

  /** Closes the connection immediately. `cause` is reported if that ends a request. */
  destroy(cause: CauseId): void {
    const { phase } = this.#requests;
    if (phase === SERVING) this.#lose(cause);
    else if (this.#response.pending || this.#closing) {
      reportCause(cause, this.context);
      this.abort();
    } else if (phase !== CLOSED) this.#transport.destroy();
  }

  /** Whether a body has moved lately, in either direction. */
  get isTransferring(): boolean {
    return (this.#response.begun || this.#requests.body.active) && isMoving(this.#transport);
  }

  /** As nginx names it. */
  get state(): 'reading' | 'writing' | 'waiting' {
    const { phase, buffer } = this.#requests;
    if (phase !== AWAITING_HEAD || this.#response.pending) return 'writing';
    return buffer.ahead ? 'reading' : 'waiting';
  }

  get evictableAfterMs(): number {
    const { phase, buffer } = this.#requests;
    if (this.#response.pending) return Infinity;
    // The rest of a refused upload counts for no namespace, and its client has had time to read the response.
    if (phase === DISCARDING || (phase === LINGERING && !this.#closing)) return OPENING_GRACE_MS;
    if (phase !== AWAITING_HEAD) return Infinity;
    return buffer.ahead ? OPENING_GRACE_MS : IDLE_GRACE_MS;
  }

  evict(): void {
    this.#transport.destroy();
  }

  /** The namespace of the request in progress. */
  get namespace(): string | undefined {
    return this.#stream.namespace;
  }

  // — the client —

  onConnect(): void {
    // Accepted connections are already connected.
  }

  onSecure(): void {
    // The handshake completes before a connection is handed to this class.
  }

  onRead(buffer: Buffer, length: number): void {
    this.#hasRead = true;
    this.#requests.buffer.locate(buffer, length);
    this.#process();
    if (buffer === this.#worker.readBuffer) expireBytes(buffer, 0, length);
    this.#requests.setReading();
  }

  /** Like the shared read buffer, these bytes are consumed within the call. */
  onLent(bytes: Buffer, start: number, end: number): boolean {
    const { buffer } = this.#requests;
    if (buffer.own || buffer.ahead) return false;
    this.#hasRead = true;
    buffer.put(bytes, start, end);
    this.#process();
    expireBytes(bytes, start, end);
    this.#requests.setReading();
    return true;
  }

  onEnd(): void {
    this.#ended = true;
    if (this.#requests.phase === SERVING) {
      if (this.#requests.body.tunnel) this.#stream.endTunnelInput();
      // A client that has half-closed the connection may still read the response.
      else if (!this.#response.done && !this.#stream.outlivesClient()) this.#lose(undefined);
    } else if (this.#requests.phase !== CLOSED && !this.#response.pending) {
      this.#close();
    }
  }

  onDrain(): void {
    this.#response.drained();
    if (this.#requests.phase === SERVING) {
      this.#armForExchange();
      this.#stream.drained();
    } else if (this.#ended) this.#close();
    else if (this.#requests.phase === AWAITING_HEAD) this.#goOn();
  }

  onClose(error: TransportError | undefined): void {
    if (this.#requests.phase === CLOSED) return;
    this.#leave();
    if (error?.code === 'ETIMEDOUT') reportCause('peer-unreachable', this.context);
    if (error && this.#stream.outlivesClient()) return;
    this.#stream.lose(error ? `the client's connection failed: ${error.code}` : 'the client closed');
  }

  override expire(): void {
    const { phase, buffer, body } = this.#requests;
    const isWriting = this.#response.pending || this.#closing;
    if (phase === SERVING && !isWriting) this.#fail('request-body-timeout');
    else if (phase === AWAITING_HEAD && buffer.ahead && !isWriting) this.#refuse('request-header-timeout');
    else if (phase === CLOSED || this.#extend(isWriting)) return;
    else if (!isWriting) {
      if (body.active) reportCause('lingering-timeout', this.context);
      else if (phase === AWAITING_HEAD && !this.isDraining) reportCause('keep-alive-timeout', this.context);
      this.#close();
    } else this.destroy('send-timeout');
  }

  /** Arms the timer again and returns true if the client still sends a refused upload, or still reads the response. */
  #extend(isWriting: boolean): boolean {
    const { wheel, timeouts } = this.#worker;
    const isUploading = this.#requests.phase === LINGERING && this.#hasRead && --this.#lingerPeriods > 0;
    this.#hasRead = false;
    const leftMs = isUploading ? LINGER_PERIOD_MS : timeouts.writeMs - stalledMsOf(this.#transport);
    if (leftMs > 0) wheel.arm(this, isWriting || isUploading ? leftMs : timeouts.lingerMs);
    return leftMs > 0;
  }

  // — the request in progress —

  abort(): void {
    if (this.#requests.phase === CLOSED) return;
    const { framing, done } = this.#response;
    // An orderly close would be mistaken for the end of a close-delimited body or of a tunnel.
    if (framing === FRAMING_CLOSE || (framing === FRAMING_TUNNEL && !done)) this.#transport.reset();
    else this.#transport.destroy();
  }

  onBodyWanted(): void {
    this.#armForExchange();
    if (!this.#busy) this.#goOn();
  }

  onBodyHeld(): void {
    if (!this.#busy) this.#requests.setReading();
  }

  onWritten(outcome: WriteOutcome): void {
    if (outcome === PENDING) this.#worker.wheel.arm(this, this.#worker.timeouts.writeMs);
    else if (outcome === FAILED) this.abort();
  }

  onTunnelOutputEnd(): void {
    this.#transport.end();
  }

  onReleased(): void {
    this.#afterExchange();
    if (!this.#busy) this.#goOn();
  }

  tunnelEnd(): TunnelEnd | undefined {
    const { phase, body, held, buffer } = this.#requests;
    const isOpen = phase === SERVING && body.tunnel && !held && !this.#ended;
    const isIdle = buffer.idle && !this.#response.pending;
    return isOpen && isIdle ? { connection: this.#transport, codec: this } : undefined;
  }

  holdReading(): void {
    this.#requests.buffer.borrowed = true;
    this.#requests.setReading();
  }

  awaitDrain(): void {
    this.#response.pending = true;
    this.onWritten(PENDING);
  }

  // — input —

  /** Processes the buffered input, then resumes reading. */
  #goOn(): void {
    this.#requests.buffer.locateAhead();
    this.#process();
    this.#requests.setReading();
  }

  /** Processes as much of the buffered input as possible. */
  #process(): void {
    const requests = this.#requests;
    this.#busy = true;
    let event: ReadEvent;
    do {
      event = requests.next(!this.#response.pending);
      if (event !== NOTHING) this.#handle(event);
    } while (event > NOTHING);
    requests.pause();
    this.#busy = false;
  }

  #handle(event: ReadEvent): void {
    const { head, problem } = this.#requests;
    switch (event) {
      case REQUEST:
        if (head) this.#begin(head);
        return;
      case BODY:
        this.#stream.deliverBody();
        this.#armForExchange();
        return;
      case DISCARDED:
        this.#awaitHead();
        return;
      case ENDLESS:
        this.#finish();
        return;
      case HEAD_BEGUN:
        this.#worker.wheel.arm(this, this.context.settings.readHeaderTimeoutMs);
        return;
      case BROKEN_BODY:
        this.#fail(problem);
        return;
      case BAD_REQUEST:
        this.#refuse(problem);
        return;
      case NO_HTTP:
        this.#worker.runner.reject(this.context, problem);
        this.#transport.destroy();
        return;
      case PREFACE:
        this.#handOver();
        return;
      default:
    }
  }

  #begin(head: RawRequestHead): void {
    this.#final = head.close && !head.chunked && head.contentLength <= 0;
    if (this.#final && head.upgrade === '') this.#transport.expectNothing?.();
    this.#worker.wheel.disarm(this);
    if (this.#stream.begin(head)) this.#armForExchange();
    else this.#afterExchange();
  }

  #afterExchange(): void {
    this.#stream.giveHead();
    const { phase, body, buffer } = this.#requests;
    if (phase !== SERVING) return;
    buffer.abandon();
    if (body.tunnel) {
      // The head's announcement that no more bytes follow does not apply to the tunnel.
      this.#final = false;
      this.#stopBody();
      this.#finish();
    } else if (!this.#response.done) this.abort();
    else if (this.#response.close || this.#ended) this.#finish();
    else if (!body.active) this.#awaitHead();
    else this.#discard();
  }

  /** Discards the rest of the body or tunnel. */
  #stopBody(): void {
    const { body } = this.#requests;
    if (body.tunnel) this.#transport.handler = this;
    body.stop();
  }

  #awaitHead(): void {
    this.#requests.phase = AWAITING_HEAD;
    if (this.isDraining) this.#finish();
    else this.#worker.wheel.arm(this, this.context.settings.keepAliveTimeoutMs);
  }

  #discard(): void {
    this.#requests.discard();
    if (this.#requests.isRestLong) this.#finish();
    else this.#worker.wheel.arm(this, this.#worker.timeouts.bodyMs);
  }

  /** After the last response, sends FIN and gives the client time to read before unread input would cause a reset. */
  #finish(): void {
    this.#requests.linger();
    const { wheel, timeouts } = this.#worker;
    const isUploading = this.#requests.body.active;
    this.#hasRead = false;
    this.#lingerPeriods = isUploading ? lingerPeriods(this.#stream.status) : SHORT_LINGER_PERIODS;
    if (this.#final) this.#transport.close();
    else this.#transport.end();
    if (this.#ended && !this.#response.pending) this.#close();
    else if (this.#response.pending) wheel.arm(this, timeouts.writeMs);
    else wheel.arm(this, isUploading ? LINGER_PERIOD_MS : timeouts.lingerMs);
  }

  /** Closes once the kernel has all bytes. Batched and TLS writes report `WRITTEN` before that. */
  #close(): void {
    this.#closing = true;
    this.#lingerPeriods = 0;
    this.#requests.linger();
    this.#transport.close();
    this.#worker.wheel.arm(this, this.#worker.timeouts.writeMs);
  }

  /** Ends the exchange and the connection without a response. Without a cause, the client has closed. */
  #lose(cause: CauseId | undefined): void {
    this.#endExchange(cause);
    if (cause) reportCause(cause, this.context);
    this.abort();
  }

  /** Ends the exchange because its body stalled or is invalid, with a response if that is still possible. */
  #fail(cause: RefusalId): void {
    if (this.#response.begun || this.#response.pending) this.#lose(cause);
    else {
      this.#endExchange(cause);
      this.#refuse(cause);
    }
  }

  #endExchange(cause: CauseId | undefined): void {
    this.#requests.phase = LINGERING;
    this.#stopBody();
    this.#stream.lose(cause ? CAUSES[cause].text : 'the client closed before the response', cause);
    this.#requests.buffer.abandon();
  }

  /** Responds without an exchange, and closes the connection. */
  #refuse(cause: RefusalId): void {
    this.#worker.runner.reject(this.context, cause);
    if (this.#response.refuse(cause) === FAILED) this.#transport.destroy();
    else this.#finish();
  }

  #armForExchange(): void {
    const { wheel, timeouts } = this.#worker;
    const requests = this.#requests;
    if (requests.phase !== SERVING) return;
    if (this.#response.pending) wheel.arm(this, timeouts.writeMs);
    else if (requests.flows && !requests.body.tunnel) wheel.arm(this, timeouts.bodyMs);
    else wheel.disarm(this);
  }

  #handOver(): void {
    const { buffer } = this.#requests;
    this.#leave();
    buffer.setReading(false);
    this.#worker.http2?.(this.#transport, this.context, buffer.takeRest());
  }

  /** Stops serving the connection. */
  #leave(): void {
    this.#stopBody();
    this.#requests.leave();
    this.#worker.wheel.remove(this);
    if (!this.#busy) this.#requests.releaseBuffer();
    this.#worker.closed(this);
  }
}
