import type { CauseId } from '../../../shared/causes/causes.js';
import { type Evictable, IDLE_GRACE_MS } from '../../base/time/idle-connections.js';
import { LINGER_PERIOD_MS, LONG_LINGER_PERIODS } from '../../base/time/lingering.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { FrameWriter } from './frame-writer.js';
import type { Http2Stream } from './http2-stream.js';

/** The state that `ConnectionWatch` reads from a connection, and the callbacks that it makes. */
export interface WatchedConnection {
  readonly closed: boolean;
  readonly stopped: boolean;
  /** The connection was stopped by an error, so there is no complete response left for the peer to read. */
  readonly hasFailed: boolean;
  readonly writer: Pick<FrameWriter, 'failed' | 'idle' | 'isBlocked' | 'writes'>;
  readonly streams: { readonly size: number; values(): readonly Http2Stream[] };
  /**
   * A number that identifies the incomplete header block, or -1 while the first SETTINGS is awaited. 0 if
   * neither is pending.
   */
  readonly awaitedHead: number;
  readonly sentBytes: number;
  readonly isDraining: boolean;
  /** Changes whenever a stream is opened. */
  readonly activity: number;
  /** The number of socket reads so far. */
  readonly reads: number;
  /**
   * How long the kernel's send buffer has made no progress, or `Infinity` if it is empty; see
   * `SocketProgress.stalledMs`. It costs a system call.
   */
  socketStalledMs(): number;
  /** Sends a PING. Returns false if the previous one was not acknowledged. */
  probe(): boolean;
  /** The peer's host has received a PING, but the peer has not acknowledged it. */
  onUnanswered(): void;
  /** The peer has sent no flow-control credit for a blocked stream for `stallMs`. */
  onStalled(stream: Http2Stream): void;
  /** A client has sent no request body data for a minute, although its window was open. */
  onBodyLate?(stream: Http2Stream): void;
  onIdle(): void;
  onWriterFailed(): void;
  finish(): void;
  abort(cause: CauseId): void;
  destroy(): void;
}

/** All durations are in ms. */
export interface WatchLimits {
  /** How long one header block may take to arrive. */
  readonly headMs: number;
  readonly idleMs: number;
  /** How long the socket may make no progress while output is pending. */
  readonly writeMs: number;
  /** How long a stream may be blocked by flow control. Defaults to `writeMs`. */
  readonly stallMs?: number;
  /** How long the peer may be silent while streams are open, before it is probed with a PING. */
  readonly quietMs: number;
}

const LONGEST_PERIOD_MS = 2500;
/** How long a response to a PING may take. */
const PONG_MS = 60_000;
/** How long a request body may pause, as over HTTP/1.1. */
const BODY_PAUSE_MS = 60_000;
/**
 * If a connection receives this many body bytes between two checks, none of its uploads counts as paused: the
 * client may be sending them one after another.
 */
const BUSY_UPLOAD_BYTES = 4096;
const LONGEST_LINGER_MS = LONG_LINGER_PERIODS * LINGER_PERIOD_MS;

/**
 * Enforces the timeouts of a connection and its streams. The write, flow-control and idle timeouts do not
 * fire while bytes are still leaving the kernel's send buffer, so a slow reader is not disconnected.
 *
 * It polls every `#periodMs` instead of setting timers for each frame, so a timeout can fire up to two
 * periods late.
 */
export class ConnectionWatch extends Timer implements Evictable {
  readonly #connection: WatchedConnection;
  readonly #wheel: TimerWheel;
  readonly #limits: WatchLimits;
  readonly #periodMs: number;
  // How long each condition has lasted.
  #headMs = 0;
  #idleMs = 0;
  #blockedMs = 0;
  #quietMs = 0;
  #endingMs = 0;
  // What the previous check saw.
  #head = 0;
  #reads = 0;
  #writes = 0;
  #sentBytes = 0;
  #activity = 0;
  /** The end of the last response may still be on its way to the peer. */
  #isDelivering = false;

  constructor(connection: WatchedConnection, wheel: TimerWheel, limits: WatchLimits) {
    super();
    this.#connection = connection;
    this.#wheel = wheel;
    this.#limits = limits;
    this.#periodMs = Math.min(LONGEST_PERIOD_MS, limits.headMs / 2, limits.idleMs / 2, limits.writeMs / 2);
  }

  start(): void {
    this.#wheel.arm(this, this.#periodMs);
  }

  stop(): void {
    this.#wheel.remove(this);
  }

  get evictableAfterMs(): number {
    const { streams, activity } = this.#connection;
    const isIdle = streams.size === 0 && activity === this.#activity && !this.#isDelivering;
    return isIdle ? IDLE_GRACE_MS : Infinity;
  }

  /**
   * Closes an idle connection to free resources. GOAWAY comes first, so the client knows which requests it
   * may retry.
   */
  evict(): void {
    this.#connection.finish();
    this.#connection.destroy();
  }

  override expire(): void {
    const connection = this.#connection;
    if (connection.closed) return;
    this.#wheel.arm(this, this.#periodMs);
    const hasRead = connection.reads !== this.#reads;
    const hasStreams = connection.streams.size > 0;
    const wasActive = connection.activity !== this.#activity;
    this.#reads = connection.reads;
    this.#activity = connection.activity;
    this.#isDelivering = hasStreams || ((wasActive || this.#isDelivering) && this.#isSending());
    if (connection.writer.failed) connection.onWriterFailed();
    else if (this.#isWriteLate()) connection.abort('send-timeout');
    else if (connection.stopped) this.#linger(hasRead);
    else if (this.#isHeadLate()) connection.abort('http2-header-timeout');
    else if (hasStreams) {
      this.#idleMs = 0;
      this.#checkStreams();
      this.#checkBodies();
      this.#checkQuiet(hasRead);
    } else this.#checkIdle(wasActive);
  }

  #isSending(): boolean {
    return !this.#connection.writer.idle || this.#connection.socketStalledMs() < this.#limits.writeMs;
  }

  #isWriteLate(): boolean {
    const { isBlocked, writes } = this.#connection.writer;
    this.#blockedMs = isBlocked && writes === this.#writes ? this.#blockedMs + this.#periodMs : 0;
    this.#writes = writes;
    if (this.#blockedMs < this.#limits.writeMs) return false;
    this.#blockedMs = Math.min(this.#blockedMs, this.#connection.socketStalledMs());
    return this.#blockedMs >= this.#limits.writeMs;
  }

  /**
   * Lingering close: keeps a stopped connection open while the peer is still reading. The peer sends
   * WINDOW_UPDATEs meanwhile, and a closed socket would reply with a TCP RST, which can discard the end of
   * the response.
   */
  #linger(hasRead: boolean): void {
    const connection = this.#connection;
    if (this.#isDelivering && !connection.hasFailed) return;
    const isHeard = this.#endingMs === 0 || (hasRead && !connection.hasFailed);
    this.#endingMs += this.#periodMs;
    if (!isHeard || this.#endingMs > LONGEST_LINGER_MS) connection.destroy();
  }

  /**
   * Whether an incomplete header block has timed out. That closes the whole connection (RFC 9113 §4.3), so
   * the block gets more time if other streams are open.
   */
  #isHeadLate(): boolean {
    const { awaitedHead, streams } = this.#connection;
    const { headMs, writeMs } = this.#limits;
    this.#headMs = awaitedHead !== 0 && awaitedHead === this.#head ? this.#headMs + this.#periodMs : 0;
    this.#head = awaitedHead;
    return this.#headMs >= (streams.size > 0 ? Math.max(headMs, writeMs) : headMs);
  }

  #checkStreams(): void {
    const connection = this.#connection;
    const { writeMs, stallMs = writeMs } = this.#limits;
    const hasSent = connection.sentBytes !== this.#sentBytes;
    this.#sentBytes = connection.sentBytes;
    // While the socket itself is blocked, no stream counts as stalled. `#isWriteLate` handles that case.
    let socketMs = connection.writer.isBlocked ? 0 : undefined;
    for (const stream of connection.streams.values()) {
      if (stream.gone || !stream.hasOutput) continue;
      // A stream with an open window is not stalled while the connection is sending. It only waits for its
      // turn.
      stream.windowWaitMs = hasSent && stream.sendWindow > 0 ? 0 : stream.windowWaitMs + this.#periodMs;
      if (stream.windowWaitMs <= this.#periodMs) continue;
      // Do not count time in which the kernel was still delivering data: the peer cannot grant credit for
      // bytes that it has not received.
      socketMs ??= connection.socketStalledMs();
      stream.windowWaitMs = Math.min(stream.windowWaitMs, socketMs);
      if (stream.windowWaitMs <= stallMs) continue;
      stream.windowWaitMs = 0;
      connection.onStalled(stream);
    }
  }

  #checkBodies(): void {
    const connection = this.#connection;
    if (!connection.onBodyLate) return;
    const streams = connection.streams.values();
    const received = streams.reduce((sum, stream) => sum + stream.receivedLength - stream.watchedLength, 0);
    const isBusy = received >= BUSY_UPLOAD_BYTES || connection.writer.isBlocked;
    for (const stream of streams) {
      const isPausing = !isBusy && stream.receivedLength === stream.watchedLength && stream.awaitsBody;
      stream.watchedLength = stream.receivedLength;
      stream.bodyWaitMs = isPausing ? stream.bodyWaitMs + this.#periodMs : 0;
      if (stream.bodyWaitMs <= BODY_PAUSE_MS) continue;
      // Our WINDOW_UPDATE may still be in the kernel's send buffer, so do not count time in which that was
      // draining.
      stream.bodyWaitMs = Math.min(stream.bodyWaitMs, connection.socketStalledMs());
      if (stream.bodyWaitMs > BODY_PAUSE_MS) connection.onBodyLate(stream);
    }
  }

  #checkQuiet(hasRead: boolean): void {
    const connection = this.#connection;
    const { quietMs, writeMs } = this.#limits;
    this.#quietMs = hasRead ? 0 : this.#quietMs + this.#periodMs;
    if (this.#quietMs < quietMs) return;
    this.#quietMs = Math.max(quietMs - PONG_MS, 0);
    if (connection.probe()) return;
    const socketMs = connection.socketStalledMs();
    if (socketMs === Infinity) connection.onUnanswered();
    else if (socketMs >= writeMs) connection.abort('send-timeout');
  }

  #checkIdle(wasActive: boolean): void {
    const connection = this.#connection;
    this.#quietMs = 0;
    this.#idleMs = wasActive || this.#isDelivering ? 0 : this.#idleMs + this.#periodMs;
    // Close a draining connection as soon as it is idle, because the client may never acknowledge the PING
    // after the first GOAWAY.
    if (this.#idleMs > 0 && connection.isDraining) connection.finish();
    else if (this.#idleMs >= this.#limits.idleMs) connection.onIdle();
  }
}
