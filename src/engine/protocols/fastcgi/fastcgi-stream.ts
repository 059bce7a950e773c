import { statusOfCause } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import type { FastCgi, UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import { isMoving } from '../../base/time/idle-connections.js';
import {
  connectFailureOf,
  connectOptionsOf,
  type ConnectSettings,
} from '../../pipeline/exchange/attempts/connecting.js';
import { connectCauseOf } from '../../pipeline/exchange/attempts/failure-causes.js';
import type { Attempt } from '../../pipeline/exchange/attempts/attempt.js';
import { isLocalFault } from '../../transport/transport-faults.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type {
  ConnectLimits,
  OutboundRequest,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../pipeline/exchange/backend/upstream-failure.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { gatewayResponse } from '../../pipeline/exchange/gateway-responses/gateway-response.js';
import {
  type Connection,
  type ConnectionHandler,
  FAILED,
  PENDING,
  type Transport,
  type TransportError,
  type WriteOutcome,
  WRITTEN,
} from '../../transport/transport.js';
import type { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import { CgiRequest } from './cgi-request.js';
import { CgiResponse, type ResponsePart } from './cgi-response.js';
import { BadResponse } from './records.js';
import { ResponseBuffer } from './response-buffer.js';
import {
  type BackendConnection,
  backendConnections,
  SHED,
} from '../../pipeline/exchange/attempts/backend-connections.js';
import type { Block } from '../../pipeline/exchange/body/block-queue.js';

/** The options for connecting to an application. */
export interface FastCgiOptions extends ConnectSettings {
  readonly transport: Transport;
  readonly counters: counter.Counters;
  readonly reachability?: Reachability;
  readonly settings: FastCgi;
}

/** The read buffer for all connections of a thread. Its contents are copied at once. */
const READ_BUFFER = Buffer.allocUnsafeSlow(64 * 1024);

/** After its complete response, a script may be silent for this long, and print this much, before its connection is closed. */
const AFTERWARDS = { silenceMs: 60_000, bytes: 16 * 1024 * 1024 };

/**
 * One request to a FastCGI application, on a connection of its own.
 *
 * The connection occupies a process of the application, so it does not wait for the client: the response is buffered. Nor
 * does it end with the response, because PHP aborts a script that prints to a closed connection.
 */
export class FastCgiStream implements UpstreamStream, ConnectionHandler, BackendConnection {
  rosterIndex = -1;
  readonly namespace: string | undefined;
  readonly reused = false;
  isSending = true;
  readonly readsAfterWriteFailure = true;
  readonly endpoint: UpstreamEndpoint;
  readonly #options: FastCgiOptions;
  readonly #request: CgiRequest;
  readonly #response: CgiResponse;
  readonly #onOver: () => void;
  /** Undefined after the last callback. */
  #handler: UpstreamHandler | undefined;
  /** Opened only when there is something to send, because a connection occupies an application process. */
  #connection: Connection | undefined;
  readonly #limits: ConnectLimits;
  readonly #attempt: Attempt | undefined;
  #isConnected = false;
  readonly #buffer: ResponseBuffer;
  /** The handler has not finished with the last chunk that it was given. */
  #isHeldUp = false;
  /** The bytes of that chunk. */
  #unsent: Block | undefined = undefined;
  #isPaused = false;
  /** All of the response has been read. */
  #isComplete = false;
  #discardedBytes = 0;
  /** Runs while the script goes on after its response. */
  #silence: NodeJS.Timeout | undefined;

  constructor(
    options: FastCgiOptions,
    request: OutboundRequest,
    handler: UpstreamHandler,
    onOver: () => void,
  ) {
    this.#options = options;
    this.endpoint = options.endpoint;
    this.#request = new CgiRequest(request, options.settings);
    this.#response = new CgiResponse(request.head.method, (start) => {
      reportCause('fastcgi-stderr', { remoteAddress: this.endpoint.address }, start);
    });
    this.#buffer = new ResponseBuffer(request.namespace);
    this.#handler = handler;
    this.namespace = request.namespace;
    this.#limits = { connectLimitMs: request.connectLimitMs, timeoutMs: request.timeoutMs };
    this.#attempt = request.attempt;
    this.#onOver = onOver;
    if (this.#request.refusal === undefined) this.sendData(request.chunk);
    else this.#sendRefusal();
  }

  /** False while a chunked body is collected, because the exchange would keep a second copy of it. */
  get isConnecting(): boolean {
    return this.#connection !== undefined && !this.#isConnected;
  }

  get isTransferring(): boolean {
    const hasBody = this.#response.isBegun || !this.#request.isEnded;
    return this.#isPaused || (hasBody && isMoving(this.#connection));
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    if (!this.#handler || this.#isComplete || this.#request.refusal !== undefined) return WRITTEN;
    if (this.#request.isEnded) return WRITTEN;
    const bytes = this.#request.encode(chunk);
    if (bytes.length === 0) {
      if (this.#request.isCollected) this.#connection ??= this.#connect();
      else this.#sendRefusal();
      return WRITTEN;
    }
    return this.#write(bytes);
  }

  #write(bytes: Buffer): WriteOutcome {
    const outcome = (this.#connection ??= this.#connect()).write(bytes);
    if (outcome === WRITTEN) this.#request.onSent();
    this.isSending = outcome === PENDING || !this.#isConnected;
    return outcome;
  }

  #connect(): Connection {
    const options = this.#options;
    backendConnections.add(this);
    options.reachability?.beginConnecting();
    return options.transport.connect(connectOptionsOf(options, this.#limits), this);
  }

  /** CGI has no trailers. */
  sendTrailers(): void {
    this.sendData(new BodyChunk().clear(true));
  }

  resume(): void {
    if (!this.#isHeldUp) return;
    this.#isHeldUp = false;
    this.#unsent?.release();
    this.#unsent = undefined;
    this.#flush();
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  shed(): void {
    this.fail(SHED);
  }

  abort(): void {
    this.#handler = undefined;
    this.#unsent = undefined;
    this.#buffer.release();
    // A script whose response is complete runs to its end, whatever its client does.
    if (!this.#silence) this.#disconnect();
  }

  #disconnect(): void {
    backendConnections.delete(this);
    clearTimeout(this.#silence);
    this.#silence = undefined;
    this.#connection?.destroy();
    this.#request.release();
    if (!this.#handler) this.#onOver();
  }

  fail(failure: UpstreamFailure): void {
    const handler = this.#handler;
    this.#disconnect();
    this.abort();
    handler?.onUpstreamFailure(failure);
  }

  onConnect(): void {
    this.#isConnected = true;
    this.#options.reachability?.succeeded();
    this.#options.reachability?.endConnecting();
    this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE, 1);
    this.#count(counter.UPSTREAM_CONNECTIONS_TOTAL, 1);
    this.#connection?.readInto(READ_BUFFER);
    this.#connection?.resume();
    if (
      this.#handler &&
      this.#request.isCollected &&
      this.#write(this.#request.encodeCollected()) === WRITTEN
    )
      this.onDrain();
  }

  onSecure(): void {
    // This is called only for accepted connections.
  }

  onRead(buffer: Buffer, length: number): void {
    try {
      const part = this.#response.read(buffer.subarray(0, length));
      if (this.#isComplete) this.#discard(length);
      else if (part) this.#onPart(part);
    } catch (error) {
      if (!(error instanceof BadResponse)) throw error;
      if (this.#isComplete) this.#disconnect();
      else this.fail({ kind: 'protocol', cause: 'fastcgi-invalid-response', detail: error.message });
    }
  }

  onEnd(): void {
    this.#connection?.destroy();
  }

  onDrain(): void {
    this.isSending = false;
    this.#request.onSent();
    this.#request.release();
    this.#handler?.onUpstreamDrain();
  }

  onClose(error: TransportError | undefined): void {
    const detail = error?.code ?? 'the backend closed the connection';
    if (this.#isConnected) {
      this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
      if (this.#isComplete) this.#disconnect();
      else this.fail({ kind: this.#response.isBegun ? 'truncated' : 'early', detail });
      return;
    }
    const { reachability, tls } = this.#options;
    const kind = connectFailureOf(error, tls !== undefined);
    const isLocal = isLocalFault(error, reachability);
    if (this.#handler && !isLocal) reachability?.failed();
    reachability?.endConnecting();
    if (!this.#handler) return;
    this.#count(counter.UPSTREAM_CONNECT_FAILURES, 1);
    this.fail({
      kind,
      cause: connectCauseOf(kind, error),
      detail,
      isLocal,
      unsentBody: this.#request.collectedBody(),
    });
  }

  #sendRefusal(): void {
    const { refusal } = this.#request;
    if (refusal === undefined) return;
    // The handler is never called back from within its own call.
    queueMicrotask(() => {
      if (!this.#handler) return;
      const { sender } = this.#request;
      if (sender) sender.cause = refusal;
      this.#attempt?.forget();
      this.#onPart({ ...gatewayResponse(statusOfCause(refusal)), isLast: true });
    });
  }

  #onPart({ head, body, isLast }: ResponsePart): void {
    if (isLast) this.#onComplete();
    this.#buffer.push(body);
    if (head) this.#deliver(head);
    this.#flush();
  }

  #flush(): void {
    while (this.#handler && !this.#isHeldUp && (!this.#buffer.isEmpty || this.#isComplete))
      this.#deliver(undefined);
    this.#buffer.charge();
    this.#pace();
  }

  #deliver(head: ResponseHead | undefined): void {
    const handler = this.#handler;
    if (!handler) return;
    const block = this.#buffer.shift();
    const isLast = this.#isComplete && this.#buffer.isEmpty;
    if (isLast) this.abort();
    const chunk = block?.toChunk(isLast) ?? new BodyChunk().clear(isLast);
    const outcome = head ? handler.onUpstreamHead(head, chunk) : handler.onUpstreamData(chunk);
    this.#isHeldUp = outcome === PENDING;
    if (outcome === WRITTEN) block?.release();
    else if (outcome === FAILED) this.abort();
    else this.#unsent = block;
  }

  /** Without room in the buffer, the application waits for the client. */
  #pace(): void {
    if (!this.#handler || this.#isComplete) return;
    const isFull = this.#isHeldUp && !this.#buffer.hasRoom;
    if (isFull === this.#isPaused) return;
    this.#isPaused = isFull;
    if (isFull) this.#connection?.pause();
    else this.#connection?.resume();
  }

  #onComplete(): void {
    this.#isComplete = true;
    if (this.#response.isOver || !this.#isConnected) {
      this.#disconnect();
      return;
    }
    // The application would wait for the rest of the upload.
    if (!this.#request.isEnded) this.#connection?.end();
    this.#silence = setTimeout(() => {
      this.#abandonScript('it was silent');
    }, AFTERWARDS.silenceMs).unref();
  }

  #discard(length: number): void {
    this.#discardedBytes += length;
    if (this.#response.isOver) this.#disconnect();
    else if (this.#discardedBytes > AFTERWARDS.bytes) this.#abandonScript('it kept printing');
    else this.#silence?.refresh();
  }

  #abandonScript(detail: string): void {
    reportCause('fastcgi-script-abandoned', undefined, detail);
    this.#disconnect();
  }

  #count(cell: number, by: number): void {
    const { counters } = this.#options;
    counters[cell] = (counters[cell] ?? 0) + by;
  }
}
