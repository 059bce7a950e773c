import type { CauseId } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import { connectCauseOf } from '../../pipeline/exchange/attempts/failure-causes.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import {
  PlainRequestHead,
  PlainResponseHead,
  type RequestHead,
} from '../../pipeline/exchange/message/heads.js';
import type { OutboundRequest, UpstreamHandler } from '../../pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../pipeline/exchange/backend/upstream-failure.js';
import { isMoving } from '../../base/time/idle-connections.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import { isExhaustion, isLocalFault } from '../../transport/transport-faults.js';
import type { Connection, TransportError } from '../../transport/transport.js';
import { ConnectionWatch, type WatchLimits } from './connection-watch.js';
import { errorNameOf } from './error-codes.js';
import { readTrailers } from './field-rules.js';
import {
  MAX_WINDOW,
  NO_ERROR,
  PROTOCOL_ERROR,
  SETTINGS_ENABLE_PUSH,
  SETTINGS_MAX_HEADER_LIST_SIZE,
} from './frame.js';
import { FrameSizer } from './frame-sizer.js';
import { MAX_HEADER_LENGTH } from './header-assembler.js';
import type { HeaderBlock } from './header-block.js';
import { Http2Connection } from './http2-connection.js';
import type { Http2Stream } from './http2-stream.js';
import { inboundGather } from './inbound-gather.js';
import { CLIENT_PREFACE } from '../../base/http/preface.js';
import { PassiveClose } from './passive-close.js';
import { RecentResets } from './recent-resets.js';
import { readResponse, type ResponseTemplate } from './response-head.js';
import type { PeerSettings } from './settings.js';
import { SettingsDeadline } from './settings-deadline.js';
import { SilenceWatch } from './silence-watch.js';
import { Http2UpstreamStream, type UpstreamStreamOwner } from './upstream-stream.js';
import {
  type BackendConnection,
  backendConnections,
  SHED,
} from '../../pipeline/exchange/attempts/backend-connections.js';

/** The maximum number of streams opened on one connection, even if the backend allows more. */
const MAX_STREAMS = 256;
/** The maximum number of requests that wait for a stream on one connection. */
const MAX_WAITING = 1024;
/** A connection is retired when it reaches this stream ID, because IDs have 31 bits and cannot be reused. */
const LAST_USABLE_ID = MAX_WINDOW - 2;

/** The callbacks from a connection to the connector that created it. */
export interface UpstreamConnectionOwner extends UpstreamStreamOwner {
  /**
   * The limit on concurrent streams that a connection assumes until the backend's SETTINGS arrive. At least
   * 1.
   */
  readonly maxStreams: number | undefined;
  readonly reachability?: { readonly hasConnected: boolean } | undefined;
  onConnected(connection: Http2UpstreamConnection): void;
  /** Called before the requests fail, if the endpoint has refused or ignored the connection, or its handshake has failed. */
  onUnreachable(): void;
  /**
   * Called if the backend did not accept an optional connection. None of `requests` was sent. `isLate` means
   * that the connection timed out.
   */
  onDeclined(requests: readonly Waiting[], isLate: boolean): void;
  /** An established connection has ended without notice or gone silent. Called before its requests fail. */
  onLost(): void;
  /** Called when the backend announces its limits. */
  onSettings(settings: PeerSettings): void;
  /** Called once: no more streams may be opened. */
  onUnusable(connection: Http2UpstreamConnection): void;
  onClosed(connection: Http2UpstreamConnection, wasConnected: boolean): void;
}

export interface UpstreamConnectionOptions {
  readonly secure: boolean;
  readonly wheel: TimerWheel;
  readonly limits: WatchLimits;
  /**
   * The connection is opened only to isolate clients from each other. It sends no request before the
   * backend's SETTINGS arrive, so that its requests can move to a shared connection.
   */
  readonly isOptional?: boolean;
}

export interface Waiting {
  readonly stream: Http2UpstreamStream;
  readonly head: RequestHead;
}

interface GoAway {
  readonly code: number;
  /**
   * The GOAWAY's debug data. It may quote another client's request, so it is logged but never sent to a
   * client.
   */
  readonly text: string;
}

const NO_TUNNELS: UpstreamFailure = {
  kind: 'unsupported',
  detail: 'the backend does not support upgrades over HTTP/2',
};

const chunk = new BodyChunk();

/** A connection to an HTTP/2 backend, which multiplexes requests and responses. */
export class Http2UpstreamConnection
  extends Http2Connection<Http2UpstreamStream, ResponseTemplate>
  implements BackendConnection
{
  rosterIndex = -1;
  readonly isOptional: boolean;
  readonly sizer: FrameSizer<Http2Stream>;
  /**
   * Set by the connector if the connection carries only requests that exceed the backend's header size limit.
   * The connection is not reused once it is idle, because a Node.js backend accepts oversized headers only on
   * a new connection, until the gateway acknowledges its SETTINGS.
   */
  isForLargeHeads = false;
  /** The client connection that sent all requests since this connection was last idle, or `several`. */
  servedClient: object | 'several' | undefined = undefined;
  /** The namespace of the latest request. */
  #namespace: string | undefined;
  /** The requests in progress may belong to several namespaces. */
  #isShared = false;
  readonly #owner: UpstreamConnectionOwner;
  readonly #secure: boolean;
  #connected = false;
  #usable = true;
  #nextId = 1;
  /** The number of requests that the gateway reset before their response ended. */
  #cancellations = 0;
  #waiting: Waiting[] = [];
  /** Requests that wait for the backend's SETTINGS: upgrades, and requests moved from another connection. */
  #awaitingSettings: Waiting[] = [];
  #hasSettings = false;
  #unconnected: UpstreamFailure | undefined;
  /** The backend's first GOAWAY with an error, or else its latest. */
  #goAway: GoAway | undefined;
  readonly #watch: ConnectionWatch;
  readonly #silence: SilenceWatch;
  readonly #resets: RecentResets;
  readonly #wheel: TimerWheel;
  /** Set while an optional connection (see `isOptional`) waits for the backend's SETTINGS. */
  #deadline: SettingsDeadline | undefined;
  #passiveClose: PassiveClose | undefined;

  constructor(transport: Connection, owner: UpstreamConnectionOwner, options: UpstreamConnectionOptions) {
    super(transport, undefined);
    this.#owner = owner;
    this.#secure = options.secure;
    this.#wheel = options.wheel;
    this.isOptional = options.isOptional ?? false;
    if (this.isOptional) this.#deadline = new SettingsDeadline(options.wheel, transport);
    this.sizer = new FrameSizer(options.wheel, this.peer);
    this.#watch = new ConnectionWatch(this, options.wheel, options.limits);
    this.#silence = new SilenceWatch(this, options.wheel);
    this.#resets = new RecentResets(options.wheel.now);
    if (owner.maxStreams !== undefined) this.peer.maxConcurrentStreams = owner.maxStreams;
    transport.handler = this;
    backendConnections.add(this);
    this.writer.bytes(CLIENT_PREFACE);
    // RFC 9113 §8.4: server push is disabled, because pushed responses could not be used.
    this.sendPreface([SETTINGS_ENABLE_PUSH, 0, SETTINGS_MAX_HEADER_LIST_SIZE, MAX_HEADER_LENGTH]);
  }

  /** The number of requests on this connection, including queued ones. */
  get load(): number {
    return this.streams.size + this.#waiting.length + this.#awaitingSettings.length;
  }

  get isTentative(): boolean {
    return this.#deadline !== undefined;
  }

  get namespace(): string | undefined {
    return this.load > 0 ? this.#namespace : undefined;
  }

  shed(): void {
    if (!this.#isShared) this.abort('open-files-share');
  }

  get isTransferring(): boolean {
    const streams = this.streams.values().filter((stream) => stream.hasHead || stream.isSending);
    return streams.some((stream) => stream.pausedInput) || (streams.length > 0 && isMoving(this.transport));
  }

  /**
   * Whether another stream may be opened. Each recent reset counts as two streams, which keeps the resets
   * well below the backend's stream limit. Jetty's limit on resets equals its stream limit, and other control
   * frames count towards it too.
   */
  get hasRoom(): boolean {
    const announced = this.#hasSettings ? MAX_STREAMS : (this.#owner.maxStreams ?? MAX_STREAMS);
    return this.load + 2 * this.#resets.count < Math.min(this.#maxStreams, announced);
  }

  /**
   * Whether a Tomcat backend may close this connection at the next request. Tomcat weighs the stream resets
   * over a connection's lifetime against the other frames, and counts a reset a second time when the
   * application notices the cancellation.
   */
  get hasManyCancellations(): boolean {
    const requests = (this.#nextId - 1) / 2;
    return this.#cancellations > Math.max(1, requests / 8);
  }

  get #maxStreams(): number {
    return Math.min(MAX_STREAMS, this.peer.maxConcurrentStreams);
  }

  /**
   * Whether a HEADERS frame may be written now. Flow control does not cover HEADERS, so new requests wait
   * while the backend is not reading. They also wait until the connection is established, so that a request
   * that fails over meanwhile is not sent twice.
   */
  get #acceptsHead(): boolean {
    return (
      this.#connected &&
      !this.isTentative &&
      this.streams.size < this.#maxStreams &&
      !this.writer.isBacklogged
    );
  }

  override get activity(): number {
    return this.#nextId;
  }

  /** True once the connection accepts no more streams. `ConnectionWatch` then closes it when it is idle. */
  get isDraining(): boolean {
    return !this.#usable;
  }

  open(request: OutboundRequest, handler: UpstreamHandler): Http2UpstreamStream {
    const { head } = request;
    const stream = new Http2UpstreamStream(this, this.#owner, request, {
      handler,
      reused: this.#connected && this.#nextId > 1,
    });
    this.#recordSender(stream);
    if (head.upgrade !== '' && !this.#takesUpgrade(stream)) {
      this.#holdUpgrade(stream, head);
    } else if (this.#mayStart()) {
      this.#start(stream, head);
      stream.sendFirst(request.chunk);
    } else if (this.#waiting.length < MAX_WAITING) {
      stream.sendFirst(request.chunk);
      this.#waiting.push({ stream, head: PlainRequestHead.of(head) });
    } else {
      // Fail asynchronously, because `open` must not call the handler before it returns.
      setImmediate(() => {
        stream.onUnconnected({
          kind: 'connect',
          detail: 'too many requests are waiting for a stream',
          isLocal: true,
        });
      });
    }
    return stream;
  }

  #recordSender({ client, namespace }: Http2UpstreamStream): void {
    const isBusy = this.load > 0;
    this.servedClient = isBusy && client !== this.servedClient ? 'several' : client;
    this.#isShared = isBusy && (this.#isShared || namespace !== this.#namespace);
    this.#namespace = namespace;
  }

  /**
   * RFC 8441 section 3: extended CONNECT requires the server to announce support, so the request waits for its
   * settings.
   */
  #holdUpgrade(stream: Http2UpstreamStream, head: RequestHead): void {
    if (!this.#hasSettings && this.#awaitingSettings.length < MAX_WAITING) {
      this.#awaitingSettings.push({ stream, head: PlainRequestHead.of(head) });
      return;
    }
    // Fail asynchronously, because `open` must not call the handler before it returns.
    setImmediate(() => {
      stream.onUnconnected(NO_TUNNELS);
    });
  }

  /**
   * Whether an upgrade request can start: as an extended CONNECT, or as an ordinary request if the backend
   * does not support that.
   */
  #takesUpgrade(stream: Http2UpstreamStream): boolean {
    return this.peer.connectProtocol || (this.#hasSettings && stream.ignoreUpgrade());
  }

  /**
   * Queues a request that was waiting for the backend's SETTINGS, or fails it if its upgrade is unsupported.
   */
  #queue(waiting: Waiting): void {
    if (!waiting.stream.isUpgrade || this.#takesUpgrade(waiting.stream)) this.#waiting.push(waiting);
    else waiting.stream.onUnconnected(NO_TUNNELS);
  }

  #mayStart(): boolean {
    return this.#acceptsHead && this.#waiting.length === 0;
  }

  /**
   * Takes over a stream that another connection did not process. The request waits for SETTINGS, because the
   * kernel may still accept connections for a server that is stopping. Until it is sent, it can safely fail
   * over to another endpoint.
   */
  adopt(stream: Http2UpstreamStream, head: RequestHead): void {
    this.#recordSender(stream);
    stream.moveTo(this, this.#nextId > 1);
    if (this.#hasSettings) this.#queue({ stream, head });
    else this.#awaitingSettings.push({ stream, head });
    this.#startWaiting();
  }

  #start(stream: Http2UpstreamStream, head: RequestHead): void {
    stream.id = this.#nextId;
    this.#nextId += 2;
    this.addStream(stream);
    stream.start(head, this.#secure);
    this.#silence.onRequest();
    if (this.#nextId >= LAST_USABLE_ID) this.finish();
  }

  #startWaiting(): void {
    while (this.#waiting.length > 0 && this.#acceptsHead && !this.stopped) {
      const next = this.#waiting.shift();
      if (next && !next.stream.gone) this.#start(next.stream, next.head);
    }
  }

  override reset(stream: Http2Stream, code: number): void {
    this.#resets.add();
    if (!stream.remoteClosed) this.#cancellations++;
    super.reset(stream, code);
  }

  /** Opens no more streams and closes after the last. */
  finish(): void {
    this.#retire();
    this.#closeIfDone();
  }

  /**
   * Like `finish`, but lets the backend close first, so that TIME_WAIT does not exhaust our local ports when
   * each request has its own connection.
   */
  finishPassively(): void {
    this.#passiveClose = new PassiveClose(this.transport, this.writer, this.#wheel);
    this.finish();
  }

  override destroy(): void {
    this.#endDeadline();
    super.destroy();
  }

  #endDeadline(): void {
    this.#deadline?.stop();
    this.#deadline = undefined;
  }

  onSilent(): void {
    this.finish();
    if (this.#hasSettings) this.#owner.onLost();
  }

  /**
   * Probes the backend with an empty SETTINGS frame, which it must acknowledge (RFC 9113 §6.5.3). PING is
   * unsuitable, because a gRPC server closes the connection if it gets several PINGs while it is sending no
   * response (`too_many_pings`).
   */
  requestAcknowledgement(): void {
    if (!this.stopped) this.writer.settings([]);
  }

  /**
   * Checks for TCP acknowledgments only after the backend's SETTINGS. Before those, unacknowledged data may
   * just mean that its accept queue is full.
   */
  probePeer(): void {
    if (!this.#hasSettings) this.#startWithoutSettings();
    else if (this.transport.probePeer?.() === false)
      for (const stream of this.streams.values()) stream.onSilent();
  }

  /**
   * Stops waiting for SETTINGS. A server that detects the protocol from the first request, such as one behind
   * cmux, sends none until then.
   */
  #startWithoutSettings(): void {
    for (const waiting of this.#awaitingSettings.splice(0))
      (waiting.stream.isUpgrade ? this.#awaitingSettings : this.#waiting).push(waiting);
    this.#startWaiting();
  }

  onAddressGone(): void {
    this.finish();
  }

  onIdle(): void {
    this.finish();
  }

  /**
   * Called when flow control has blocked an upload for a while. That is allowed within the route's timeouts,
   * so only check that the backend is alive. If the connection's own window is used up, send new requests on
   * another connection.
   */
  onStalled(): void {
    this.#silence.onRequest();
    if (this.sendWindow <= 0) this.finish();
  }

  onUnanswered(): void {
    this.abort('http2-backend-silent');
  }

  #retire(): void {
    if (!this.#usable) return;
    this.#usable = false;
    this.#owner.onUnusable(this);
  }

  #closeIfDone(): void {
    if (this.isForLargeHeads && this.load === 0) this.#retire();
    if (this.#usable || this.load > 0 || this.stopped) return;
    reportCause('backend-connection-unused');
    this.stopped = true;
    if (this.#passiveClose) this.#passiveClose.start();
    else this.endTransport();
  }

  override onConnect(): void {
    if (this.#secure && this.transport.alpn !== 'h2') {
      this.#unconnected = { kind: 'tls', detail: 'the backend did not negotiate h2 with ALPN' };
      this.transport.destroy();
      return;
    }
    this.#connected = true;
    this.#watch.start();
    this.#silence.onRequest();
    this.writer.corked = false;
    this.startReading();
    this.#owner.onConnected(this);
    this.writer.flush();
    this.#startWaiting();
    this.#closeIfDone();
  }

  override onDrain(): void {
    super.onDrain();
    this.#startWaiting();
    this.#closeIfDone();
  }

  protected override onWritable(): void {
    this.sizer.forEachAwaitingWindow((stream) => {
      if (this.streams.get(stream.id) === stream) this.enqueue(stream);
    });
    super.onWritable();
  }

  protected override isIdle(id: number): boolean {
    return id % 2 === 0 || id >= this.#nextId;
  }

  protected override onHeaders(id: number, block: HeaderBlock<ResponseTemplate>, ends: boolean): void {
    const stream = this.streams.get(id);
    if (!stream) return;
    if (block.malformed || block.tooLarge) {
      this.failStream(id, PROTOCOL_ERROR, block.malformed ? 'malformed field' : 'head too large');
    } else if (stream.hasHead) this.#onTrailers(stream, block, ends);
    else this.#onHead(stream, block, ends);
  }

  #onHead(stream: Http2UpstreamStream, block: HeaderBlock<ResponseTemplate>, ends: boolean): void {
    const template = (block.template ??= readResponse(block.fields));
    if (template === undefined || (template.status < 200 && ends)) {
      this.failStream(stream.id, PROTOCOL_ERROR, 'malformed response head');
      return;
    }
    const fields = block.list(template.fields);
    if (template.status < 200) {
      // The gateway responds to `expect: 100-continue` itself.
      if (template.status !== 100) {
        stream.onInformational(new PlainResponseHead(template.status, fields, -1, '2.0'));
      }
      return;
    }
    stream.onHead(template, fields);
    if (ends && !stream.endRemote()) {
      this.failStream(stream.id, PROTOCOL_ERROR, 'body shorter than its content-length');
      return;
    }
    if (!ends) this.gatherFor(stream);
    else {
      this.flushGathered();
      stream.take(chunk.clear(true));
    }
  }

  #onTrailers(stream: Http2UpstreamStream, block: HeaderBlock<ResponseTemplate>, ends: boolean): void {
    const fields = ends ? (block.trailers ??= readTrailers(block.fields)) : undefined;
    if (fields === undefined || !stream.endRemote()) {
      this.failStream(stream.id, PROTOCOL_ERROR, 'malformed trailers');
      return;
    }
    stream.takeTrailers(fields.length > 0 ? block.list(fields) : undefined);
  }

  override takeGathered(stream: Http2UpstreamStream, last: boolean): void {
    stream.take(inboundGather.finish(last));
  }

  override onGoAway(lastStreamId: number, code: number, text: string): void {
    if (!this.#goAway || this.#goAway.code === NO_ERROR) {
      this.#goAway = { code, text };
      if (code !== NO_ERROR) this.#reportGoAway(this.#goAway);
    }
    this.#retire();
    const detail = goAwayDetailOf(code);
    // Remove the waiting requests first. Otherwise they would start on this connection as soon as a stream is
    // removed below.
    const waiting = this.#takeWaiting();
    for (const stream of this.streams.values()) {
      // RFC 9113 §6.8: streams above the last identifier were not and will not be processed.
      if (stream.id <= lastStreamId) continue;
      // Send no RST_STREAM: the backend considers the stream idle, so that could be a connection error
      // (§6.4).
      stream.gone = true;
      this.removeStream(stream.id);
      stream.onLost(detail, 'unprocessed');
    }
    for (const { stream } of waiting) stream.onLost(detail, 'unprocessed');
    this.#closeIfDone();
  }

  #reportGoAway({ code, text }: GoAway): void {
    reportCause('http2-backend-goaway', this.causePeer, `GOAWAY ${errorNameOf(code)}${text && `: ${text}`}`);
  }

  #loseWaiting(failure: UpstreamFailure): void {
    for (const { stream } of this.#takeWaiting()) stream.onUnconnected(failure);
  }

  #takeWaiting(): readonly Waiting[] {
    const waiting = [...this.#waiting, ...this.#awaitingSettings];
    this.#waiting = [];
    this.#awaitingSettings = [];
    return waiting;
  }

  protected override onSettings(): void {
    this.#hasSettings = true;
    this.#endDeadline();
    this.#owner.onSettings(this.peer);
    for (const waiting of this.#awaitingSettings.splice(0)) this.#queue(waiting);
    this.#startWaiting();
  }

  protected override onStreamClosed(): void {
    this.#startWaiting();
    this.#closeIfDone();
  }

  #leavePool(cause: CauseId | undefined): void {
    const isLost = this.#usable && this.#hasSettings && this.streams.size > 0;
    this.#retire();
    if (isLost) this.#owner.onLost();
    if (this.#deadline && cause !== 'open-files-share')
      this.#owner.onDeclined(this.#takeWaiting(), this.#deadline.hasExpired);
    this.#endDeadline();
  }

  /** If the connection was never established, nothing was sent. */
  protected override onEnded(detail: string, cause: CauseId | undefined): void {
    this.#leavePool(cause);
    const unsent: UpstreamFailure = { kind: 'connect', detail, isLocal: cause === SHED.cause };
    if (!this.#connected) {
      this.#loseWaiting(this.#unconnected ?? unsent);
      return;
    }
    const goAway = cause === undefined ? this.#goAway : undefined;
    // A GOAWAY with NO_ERROR is routine. Report it only if the backend then closed with requests still in
    // progress.
    if (goAway?.code === NO_ERROR && this.streams.size > 0) this.#reportGoAway(goAway);
    super.onEnded(goAway ? goAwayDetailOf(goAway.code) : detail, cause);
    this.#loseWaiting(unsent);
  }

  override onClose(error: TransportError | undefined): void {
    const isLocal = isLocalFault(error, this.#owner.reachability);
    if (!this.#connected && error) this.#unconnected ??= { ...toFailure(error), isLocal };
    if (!this.isOptional && this.#unconnected && !isLocal) this.#owner.onUnreachable();
    super.onClose(error);
  }

  protected override onAbandoned(): void {
    // Backends need no rapid reset protection, because they can reset only streams that the gateway has
    // opened.
  }

  protected override onClosed(): void {
    backendConnections.delete(this);
    this.#watch.stop();
    this.#silence.stop();
    this.#passiveClose?.stop();
    this.#owner.onClosed(this, this.#connected);
  }
}

function goAwayDetailOf(code: number): string {
  return `the backend sent GOAWAY with ${errorNameOf(code)}`;
}

/**
 * Matches socket errors such as ECONNREFUSED, which unlike TLS error codes have no underscore. EPROTO is
 * excluded, because it results from a TLS alert of the peer.
 */
const SYSTEM_ERRORS = /^(?:E(?!PROTO)[A-Z0-9]+|ERR_UNKNOWN)$/;

/** Converts the error of a failed connection attempt. */
function toFailure(error: TransportError): UpstreamFailure {
  if (isExhaustion(error)) return { kind: 'exhausted', detail: error.code };
  const kind = SYSTEM_ERRORS.test(error.code) ? 'connect' : 'tls';
  return { kind, cause: connectCauseOf(kind, error), detail: error.code };
}
