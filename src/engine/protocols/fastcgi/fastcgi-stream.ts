import { connectCauseOf } from '../../pipeline/exchange/attempts/failure-causes.js';
import type { FastCgi, UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { connectFailureOf, connectOptionsOf } from '../../pipeline/exchange/attempts/connecting.js';
import { isUnreachable } from '../../pipeline/exchange/attempts/retry-rules.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { BodyStore } from '../../pipeline/exchange/body/body-store.js';
import type {
  ConnectLimits,
  OutboundRequest,
  RequestSender,
  UpstreamFailure,
  UpstreamHandler,
  UpstreamStream,
} from '../../pipeline/exchange/contracts/upstream.js';
import { PlainRequestHead } from '../../pipeline/exchange/message/heads.js';
import { gatewayResponse } from '../../pipeline/exchange/responses/gateway-response.js';
import {
  type ClientTlsOptions,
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
import { CgiResponse, type ResponsePart } from './cgi-response.js';
import { cgiVariables } from './cgi-variables.js';
import { BadResponse, encodeBeginning, encodeBody } from './records.js';
import {
  type BackendConnection,
  backendConnections,
  SHED,
} from '../../pipeline/exchange/attempts/backend-connections.js';

/** The options for connecting to an application. */
export interface FastCgiOptions {
  readonly transport: Transport;
  readonly counters: counter.Counters;
  readonly endpoint: UpstreamEndpoint;
  readonly reachability?: Reachability;
  readonly connectTimeoutMs: number;
  readonly tls?: ClientTlsOptions;
  readonly settings: FastCgi;
}

/** The read buffer for all connections of a thread. Its contents are copied at once. */
const READ_BUFFER = Buffer.allocUnsafeSlow(64 * 1024);

/** One request to a FastCGI application, on a connection of its own. */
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
  #isConnected = false;

  constructor(
    options: FastCgiOptions,
    request: OutboundRequest,
    handler: UpstreamHandler,
    onOver: () => void,
  ) {
    this.#options = options;
    this.endpoint = options.endpoint;
    this.#request = new CgiRequest(request, options.settings);
    this.#response = new CgiResponse(request.head.method);
    this.#handler = handler;
    this.namespace = request.namespace;
    this.#limits = { connectLimitMs: request.connectLimitMs, timeoutMs: request.timeoutMs };
    this.#onOver = onOver;
    this.sendData(request.chunk);
  }

  /** False while a chunked body is collected, because the exchange would keep a second copy of it. */
  get isConnecting(): boolean {
    return this.#connection !== undefined && !this.#isConnected;
  }

  sendData(chunk: BodyChunk): WriteOutcome {
    if (!this.#handler || this.#request.refusal !== undefined) return WRITTEN;
    const bytes = this.#request.encode(chunk);
    if (bytes.length === 0) {
      if (this.#request.isCollected) this.#connection ??= this.#connect();
      else this.#refuseWhenTooLong();
      return WRITTEN;
    }
    return this.#write(bytes);
  }

  #write(bytes: Buffer): WriteOutcome {
    const outcome = (this.#connection ??= this.#connect()).write(bytes);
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
    this.#connection?.resume();
  }

  tunnelEnd(): undefined {
    return undefined;
  }

  shed(): void {
    this.fail(SHED);
  }

  abort(): void {
    backendConnections.delete(this);
    this.#handler = undefined;
    this.#connection?.destroy();
    this.#request.release();
    this.#onOver();
  }

  fail(failure: UpstreamFailure): void {
    const handler = this.#handler;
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
    this.resume();
    if (this.#handler && this.#request.isCollected && this.#write(this.#request.encodeHeld(true)) === WRITTEN)
      this.onDrain();
  }

  onSecure(): void {
    // This is called only for accepted connections.
  }

  onRead(buffer: Buffer, length: number): void {
    try {
      const part = this.#response.read(buffer.subarray(0, length));
      if (part) this.#deliver(part);
    } catch (error) {
      if (!(error instanceof BadResponse)) throw error;
      this.fail({ kind: 'protocol', detail: error.message });
    }
  }

  onEnd(): void {
    this.#connection?.destroy();
  }

  onDrain(): void {
    this.isSending = false;
    this.#request.release();
    this.#handler?.onUpstreamDrain();
  }

  onClose(error: TransportError | undefined): void {
    const detail = error?.code ?? 'the backend closed the connection';
    if (this.#isConnected) {
      this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
      this.fail({ kind: this.#response.isBegun ? 'truncated' : 'early', detail });
      return;
    }
    const { reachability, tls } = this.#options;
    const kind = connectFailureOf(error, tls !== undefined);
    if (this.#handler && isUnreachable(kind)) reachability?.failed();
    reachability?.endConnecting();
    if (!this.#handler) return;
    this.#count(counter.UPSTREAM_CONNECT_FAILURES, 1);
    this.fail({
      kind,
      cause: connectCauseOf(kind, error),
      detail,
      unsentBody: this.#request.collectedBody(),
    });
  }

  #refuseWhenTooLong(): void {
    const { refusal } = this.#request;
    if (refusal === undefined) return;
    // The handler is never called back from within its own call.
    queueMicrotask(() => {
      this.#deliver({ ...gatewayResponse(refusal), isLast: true });
    });
  }

  #deliver({ head, body, isLast }: ResponsePart): void {
    const handler = this.#handler;
    if (!handler || (!head && !isLast && body.length === 0)) return;
    if (isLast) this.abort();
    const chunk = new BodyChunk().set(body, 0, body.length, isLast);
    const outcome = head ? handler.onUpstreamHead(head, chunk) : handler.onUpstreamData(chunk);
    if (outcome === PENDING) this.#connection?.pause();
    else if (outcome === FAILED) this.abort();
  }

  #count(cell: number, by: number): void {
    const { counters } = this.#options;
    counters[cell] = (counters[cell] ?? 0) + by;
  }
}

const MAX_HELD_BYTES = 16 * 1024 * 1024;

/**
 * Encodes a request as records. CGI needs the body length up front, so a body of unknown length is buffered until it
 * ends and a connection is open.
 */
class CgiRequest {
  readonly #head: PlainRequestHead;
  readonly #sender: RequestSender | undefined;
  readonly #settings: FastCgi;
  /** Undefined once the head is written. */
  #held: BodyStore | undefined;
  /** Counts a held body from when it is encoded until the connection has sent it. */
  readonly #unsent: MemoryLease;
  #isOverBudget = false;
  /** A body of unknown length has ended. */
  isCollected = false;

  constructor({ head, sender }: OutboundRequest, settings: FastCgi) {
    this.#head = PlainRequestHead.of(head);
    this.#sender = sender;
    this.#settings = settings;
    this.#held = new BodyStore('request-body', sender?.rule?.namespace);
    this.#unsent = new MemoryLease('request-body', sender?.rule?.namespace);
  }

  /** The status for a body of unknown length that cannot be buffered. Undefined while it can be. */
  get refusal(): number | undefined {
    if ((this.#held?.bytes ?? 0) > MAX_HELD_BYTES) return 411;
    return this.#isOverBudget ? 503 : undefined;
  }

  /** Returns the memory to the budget. */
  release(): void {
    this.#held?.release();
    this.#unsent.release();
  }

  /** Returns the records that can be sent with this chunk, in a new buffer. */
  encode(chunk: BodyChunk): Buffer {
    const [head, held] = [this.#head, this.#held];
    if (!held) return encodeBody(chunk.view(), chunk.last);
    const isGranted = held.add(chunk);
    if (head.contentLength >= 0) return this.encodeHeld(chunk.last);
    this.#isOverBudget = !isGranted && !chunk.last;
    this.isCollected = chunk.last;
    return Buffer.alloc(0);
  }

  /** A collected body that has not been encoded. */
  collectedBody(): Buffer | undefined {
    return this.isCollected ? this.#held?.join() : undefined;
  }

  /** Returns the records of the head and of the body so far. */
  encodeHeld(isLast: boolean): Buffer {
    const [head, held] = [this.#head, this.#held];
    if (!held) throw new Error('the FastCGI request has already begun');
    if (this.isCollected) {
      this.#unsent.force(held.bytes);
      head.contentLength = held.bytes;
    }
    this.#held = undefined;
    const variables = cgiVariables(head, this.#sender, this.#settings);
    const body = held.join();
    held.release();
    return Buffer.concat([encodeBeginning(variables), encodeBody(body, isLast)]);
  }
}
