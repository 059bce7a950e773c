import { HandledConnection } from '../handled-connection.js';
import { toSystemError } from '../transport-faults.js';
import {
  FAILED,
  PENDING,
  WRITTEN,
  type ConnectionHandler,
  type FileSpan,
  type TransportError,
  type WriteOutcome,
} from '../transport.js';
import type { BatchedWriter } from '../write-batch.js';
import { EPOLLERR, EPOLLHUP, EPOLLIN, EPOLLOUT, EPOLLPRI, EPOLLRDHUP, STREAM_EVENTS } from './reactor.js';
import type { Reactor, Watcher } from './reactor.js';
import { readSpan, sendQueue, sendSpan } from './send-queue.js';
import { WOULD_BLOCK } from './system-calls.js';
import { JOINT_BYTES, type JointSender } from './joint-sends.js';
import { AHEAD_BYTES, type PreliminaryReader, type ReadAhead } from './read-ahead.js';
import { NOT_DONE } from './transfers.js';
import { copyBytes } from '../copy-bytes.js';

const BROKEN = EPOLLERR | EPOLLHUP;
/**
 * After these events, a short read does not mean that the socket is drained: the end of the stream follows, or the read
 * stopped at urgent data.
 */
const INTERRUPTED = BROKEN | EPOLLRDHUP | EPOLLPRI;
/** The maximum number of consecutive reads before other sockets are served. */
const MAX_READS = 8;
/** A flag beside the epoll events: a read-ahead has data that the handler has not received yet. */
const AHEAD = 0x100000;
/** The number of short reads after a long one before read-ahead is used for the socket again. */
const DIRECT_READS = 16;
/**
 * A head goes out on its own if more than this follows. The peer then acknowledges the first full segment at once. Otherwise
 * BBR underestimates the bandwidth and paces the rest with timers, which cost more than the extra segment.
 */
const MAX_JOINED_BYTES = 60 * 1024;
const NOTHING = Buffer.alloc(0);

const CONNECTING = 0;
const OPEN = 1;
/** `onClose` has yet to be called. */
const CLOSED = 2;
const GONE = 3;

/** Reading, writing and closing of a TCP socket. They share one object, because every request touches all of them. */
export abstract class EpollStream
  extends HandledConnection
  implements Watcher, BatchedWriter, JointSender, PreliminaryReader
{
  serial = 0;
  isClient = false;
  protected readonly reactor: Reactor;
  /** Negative before the socket is opened and after it is closed. */
  fd = -1;
  protected buffer: Buffer | undefined = undefined;
  /** The handler is ready for more bytes. */
  protected isWanted = false;
  #state = CONNECTING;
  /** The readiness events that reads have not consumed yet. */
  #readable = 0;
  /** The result of a read-ahead: a range of a buffer, or the status of a read that returned no bytes. */
  #ahead: Buffer = NOTHING;
  #aheadStart = 0;
  #aheadResult = 0;
  /** The buffer is borrowed from the reactor until the current events have been handled. */
  #isAheadLent = false;
  #directReads = 0;
  /** The number of bytes in the write batch of this event loop iteration. */
  #batched = 0;
  /** The data that the kernel has not accepted yet. */
  #queue: Buffer[] | undefined = undefined;
  /** Bytes of a file follow the batched writes at once, and may share a segment with them. */
  #isFileNext = false;
  #isEnding = false;
  #hasPeerEnded = false;
  #isDeferred = false;
  #owesDrain = false;
  /** Writability is watched only once it is first needed, because registering for it triggers an event immediately. */
  #watchesRoom = false;
  #isShut = false;
  /** The connection closes without waiting for the peer's FIN. */
  #isClosing = false;
  #error: TransportError | undefined = undefined;

  constructor(reactor: Reactor, handler: ConnectionHandler) {
    super(handler, reactor.report);
    this.reactor = reactor;
  }

  /** Called when the connection attempt has ended, whether it succeeded or failed. */
  protected abstract settled(): void;

  protected get isClosed(): boolean {
    return this.#state >= CLOSED;
  }

  hasPeerClosed(): boolean {
    return this.#hasPeerEnded || (this.#readable & (EPOLLRDHUP | BROKEN)) !== 0;
  }

  /** Takes a descriptor, or the negative errno of the failed attempt to open one. */
  protected attach(fd: number, isConnected: boolean): void {
    this.fd = fd;
    this.isClient = isConnected;
    if (isConnected) this.#state = OPEN;
    else this.#watchesRoom = true;
    const status = fd < 0 ? fd : this.#watch(isConnected);
    if (status !== 0) this.fail(status);
    else if (isConnected) this.checkBuffers();
  }

  #watch(isAccepted: boolean): number {
    const { reactor, fd } = this;
    return isAccepted ? reactor.adopt(fd, this) : reactor.watch(fd, this, STREAM_EVENTS | EPOLLOUT);
  }

  /** Hands the open, still unwritten socket to a stream that has none, without notifying the handler. */
  protected handOver(successor: EpollStream): void {
    this.reactor.handOver(this.fd, successor);
    this.handOverBuffers(successor);
    successor.fd = this.fd;
    successor.isClient = this.isClient;
    successor.#state = OPEN;
    successor.#readable = this.#readable & ~AHEAD;
    this.fd = -1;
    this.#state = GONE;
  }

  onEvents(events: number): void {
    if (this.#isAheadLent && events !== 0) {
      this.#passAhead();
      return;
    }
    if (events === 0) this.#isDeferred = false;
    this.#readable |= events & (EPOLLIN | INTERRUPTED);
    if (this.#state !== OPEN) this.#changeState(events);
    else if (this.#queue !== undefined && (events & (EPOLLOUT | BROKEN)) !== 0) this.#drain();
    if (!this.#isDeferred) this.#read();
  }

  onUnwatchable(status: number): void {
    this.fail(status);
  }

  #changeState(events: number): void {
    if (this.#state === CLOSED && events === 0) {
      this.#state = GONE;
      this.notifyClose(this.#error);
    } else if (this.#state === CONNECTING && events !== 0) {
      const status = (events & BROKEN) === 0 ? 0 : this.reactor.system.takeError(this.fd);
      if (status === 0) this.#connected();
      else this.fail(status);
    }
  }

  #connected(): void {
    this.#state = OPEN;
    this.settled();
    this.checkBuffers();
    this.notify('onConnect');
    if (!this.isClosed) this.#drain();
  }

  // — reading —

  readInto(buffer: Buffer): void {
    if (buffer.length === 0) return;
    const isFirst = this.buffer === undefined;
    this.buffer = buffer;
    if (isFirst && this.#mayRead()) this.#defer();
  }

  resume(): void {
    if (this.isWanted) return;
    this.isWanted = true;
    if (this.#mayRead()) this.#defer();
  }

  pause(): void {
    this.isWanted = false;
  }

  expectNothing(): void {
    if (this.fd >= 0) this.reactor.postpone(this.fd);
  }

  beforeEvents(events: number, ahead: ReadAhead): void {
    const isPlain = (events & ~EPOLLOUT) === EPOLLIN && this.#readable === 0 && this.#directReads === 0;
    if (isPlain && this.isWanted && this.#isFree() && !this.#isDeferred) ahead.add(this);
  }

  takeAhead(buffer: Buffer, start: number, result: number): void {
    this.#ahead = buffer;
    this.#aheadStart = start;
    this.#aheadResult = result;
    this.#isAheadLent = true;
    this.#readable = result === AHEAD_BYTES ? AHEAD | EPOLLIN : AHEAD;
  }

  /** Bytes that have left the socket and not reached the handler. */
  protected get unread(): Buffer {
    return this.#ahead.subarray(this.#aheadStart, this.#aheadStart + Math.max(this.#aheadResult, 0));
  }

  #passAhead(): void {
    this.#isAheadLent = false;
    const start = this.#aheadStart;
    const isWhole = this.#readable === AHEAD && this.#aheadResult > 0 && this.#mayRead();
    if (isWhole && this.lend(this.#ahead, start, start + this.#aheadResult)) {
      this.#readable = this.#aheadResult = 0;
      return;
    }
    try {
      if (!this.#isDeferred) this.#read();
    } finally {
      if (this.#aheadResult > 0) {
        this.#ahead = Buffer.from(this.unread);
        this.#aheadStart = 0;
      }
    }
  }

  #mayRead(): boolean {
    return this.#readable !== 0 && this.isWanted && this.#state === OPEN && !this.#hasPeerEnded;
  }

  #read(): void {
    for (let reads = 0; this.#mayRead() && this.buffer !== undefined; reads++) {
      if (reads === MAX_READS) {
        this.#defer();
        return;
      }
      this.handler.beforeRead?.();
      const { buffer } = this;
      const length = (this.#readable & AHEAD) === 0 ? this.#receive(buffer) : this.#receiveAhead(buffer);
      this.#directReads = length >= AHEAD_BYTES ? DIRECT_READS : Math.max(this.#directReads - 1, 0);
      if (length > 0) this.received(buffer, length);
      else this.#receivedNothing(length);
    }
  }

  #receive(buffer: Buffer): number {
    const length = this.reactor.system.receive(this.fd, buffer);
    if (length < buffer.length) this.#readable &= INTERRUPTED;
    return length;
  }

  #receiveAhead(buffer: Buffer): number {
    const length = Math.min(this.#aheadResult, buffer.length);
    if (length > 0) copyBytes(this.#ahead, buffer, 0, this.#aheadStart, (this.#aheadStart += length));
    this.#aheadResult -= length;
    if (this.#aheadResult === 0) this.#readable &= ~AHEAD;
    return length;
  }

  #receivedNothing(status: number): void {
    this.#readable = 0;
    if (status === 0) {
      this.#hasPeerEnded = true;
      if (!this.wasReset) this.notify('onEnd');
      if (this.#isShut || this.writeFault) this.#close(this.writeFault);
    } else if (status !== WOULD_BLOCK) this.fail(status);
  }

  // — writing —

  write(bytes: Buffer, more?: Buffer): WriteOutcome {
    return more === undefined && this.writeCopy(bytes, 0, bytes.length)
      ? WRITTEN
      : this.#writeNow(bytes, more);
  }

  writeCopy(buffer: Buffer, start: number, end: number): boolean {
    if (!this.#isFree() || !this.reactor.batch.add(this, buffer, start, end)) return false;
    this.#batched += end - start;
    return true;
  }

  writeConstant(bytes: Buffer): WriteOutcome {
    if (!this.#isFree() || !this.reactor.batch.addConstant(this, bytes)) return this.#writeNow(bytes);
    this.#batched += bytes.length;
    return WRITTEN;
  }

  sendFile(span: FileSpan): WriteOutcome | undefined {
    // What the kernel does not accept of a batched span is copied, so only a head may precede it in the batch.
    const isFirst = this.#isFree() && this.#batched <= JOINT_BYTES;
    if (!isFirst || !this.reactor.batch.addFile(this, span)) return this.#sendFileNow(span);
    this.#batched += span.length;
    span.offset += span.length;
    span.length = 0;
    return WRITTEN;
  }

  writeBatchedFile(fd: number, start: number, end: number): void {
    this.#batched -= end - start;
    if (this.isClosed) return;
    const span = { fd, offset: start, length: end - start };
    const status = this.#queue ? 0 : sendSpan(this.reactor.system, this.fd, span);
    const rest = status === 0 && span.length > 0 ? readSpan(span) : status;
    if (typeof rest !== 'number') this.#awaitRoom(this.#queue ?? []).push(rest);
    else if (rest !== 0) this.fail(rest);
    else if (this.#isEnding) this.#shutWhenIdle();
  }

  #sendFileNow(span: FileSpan): WriteOutcome {
    this.#isFileNext = span.length <= MAX_JOINED_BYTES;
    if (this.#batched > 0) this.reactor.batch.flush();
    this.#isFileNext = false;
    if (this.isClosed || this.#isEnding) return FAILED;
    if (this.#isFree()) {
      const status = sendSpan(this.reactor.system, this.fd, span);
      if (status !== 0) this.fail(status);
      if (status !== 0 || span.length === 0) return status === 0 ? WRITTEN : FAILED;
      this.#awaitRoom([]);
      this.buffers.onFileWaits();
    }
    this.#owesDrain = true;
    return PENDING;
  }

  writeBatched(buffer: Buffer, start: number, end: number): boolean {
    this.#batched -= end - start;
    if (this.isClosed) return true;
    if (this.#batched === 0 && this.#isFree() && !this.#isFileNext && end - start <= JOINT_BYTES)
      this.reactor.sends.add(this, buffer, start, end);
    else this.#send(buffer, start, end, end - start <= JOINT_BYTES);
    if (this.#isEnding) this.#shutWhenIdle();
    // Longer writes are constant buffers.
    return true;
  }

  sentShort(result: number, buffer: Buffer, start: number, end: number): void {
    const sent =
      result === NOT_DONE
        ? this.reactor.system.sendRange(this.fd, buffer, { start, end, isFollowed: false })
        : result;
    if (sent !== end - start) this.#keepRest(sent, buffer.subarray(start, end), true);
  }

  #isFree(): boolean {
    return this.#state === OPEN && this.#queue === undefined && !this.#isEnding;
  }

  #writeNow(bytes: Buffer, more?: Buffer): WriteOutcome {
    if (this.#batched > 0) this.reactor.batch.flush();
    if (this.#state >= CLOSED || this.#isEnding) return FAILED;
    if (!this.#isFree()) (this.#queue ??= []).push(...(more === undefined ? [bytes] : [bytes, more]));
    else if (more === undefined) this.#send(bytes, 0, bytes.length, false);
    else this.#sendAll([bytes, more]);
    if (this.#queue === undefined) return this.isClosed ? FAILED : WRITTEN;
    this.#owesDrain = true;
    return PENDING;
  }

  /** With `isLent`, the buffer is borrowed, so bytes that have to be queued are copied. */
  #send(buffer: Buffer, start: number, end: number, isLent: boolean): void {
    // A short response and the FIN are sent in one segment.
    const isFollowed =
      this.#isEnding || this.#isFileNext || (this.#batched > 0 && this.#batched <= MAX_JOINED_BYTES);
    const sent = this.#queue ? 0 : this.reactor.system.sendRange(this.fd, buffer, { start, end, isFollowed });
    if (sent !== end - start) this.#keepRest(sent, buffer.subarray(start, end), isLent);
  }

  /** Handles a partial or failed write. */
  #keepRest(sent: number, bytes: Buffer, isLent: boolean): void {
    const rest = bytes.subarray(Math.max(sent, 0));
    if (sent < 0 && sent !== WOULD_BLOCK) this.#writeFailed(sent);
    else this.#awaitRoom(this.#queue ?? []).push(isLent ? Buffer.from(rest) : rest);
  }

  #sendAll(queue: Buffer[]): void {
    const status = sendQueue(this.reactor.system, this.fd, queue);
    this.#queue = undefined;
    if (status !== 0) this.#writeFailed(status);
    else if (queue.length > 0) this.#awaitRoom(queue);
  }

  #writeFailed(status: number): void {
    if (this.#hasPeerEnded || !this.survivesWriteFailure(toSystemError(status))) {
      this.fail(status);
      return;
    }
    // This queue never drains.
    this.#queue = [];
    this.#readable |= EPOLLIN | EPOLLHUP;
    this.#defer();
  }

  #awaitRoom(queue: Buffer[]): Buffer[] {
    if (!this.#watchesRoom) this.reactor.rewatch(this.fd, this, STREAM_EVENTS | EPOLLOUT);
    this.#watchesRoom = true;
    this.buffers.onWait();
    return (this.#queue = queue);
  }

  #drain(): void {
    if (this.writeFault) return;
    this.reportRoom();
    if (this.#queue !== undefined) this.#sendAll(this.#queue);
    if (this.#queue !== undefined || this.isClosed) return;
    if (this.#owesDrain) {
      this.#owesDrain = false;
      this.notify('onDrain');
    }
    if (this.#isEnding) this.#shutWhenIdle();
  }

  // — ends —

  end(): void {
    this.#isEnding = true;
    this.#shutWhenIdle();
  }

  close(): void {
    this.#isClosing = true;
    this.end();
  }

  destroy(): void {
    if (this.#batched > 0 && !this.isClosed) this.reactor.batch.flush();
    this.#close(undefined);
  }

  reset(): void {
    if (this.fd >= 0) this.reactor.system.setOption(this.fd, 'SO_LINGER', 1);
    this.#close(undefined);
  }

  /** Fails the connection with an error or a negative errno. */
  fail(error: TransportError | number): void {
    this.#close(typeof error === 'number' ? toSystemError(error) : error);
  }

  #shutWhenIdle(): void {
    if (this.#state !== OPEN || this.#batched > 0 || this.#queue !== undefined) return;
    // Closing with unread input discards the data that the kernel holds back for the FIN, so the FIN is sent separately
    // first.
    const status = this.#isShut ? 0 : this.reactor.system.shutdown(this.fd);
    this.#isShut = true;
    if (this.#isClosing || this.#hasPeerEnded) this.#close(undefined);
    else if (status !== 0) this.fail(status);
  }

  #close(error: TransportError | undefined): void {
    if (this.isClosed) return;
    if (this.#state === CONNECTING) this.settled();
    this.#state = CLOSED;
    this.#error = error;
    this.#queue = undefined;
    this.reactor.close(this.fd);
    this.fd = -1;
    this.#defer();
  }

  #defer(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.reactor.defer(this);
  }
}
