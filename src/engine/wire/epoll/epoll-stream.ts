import { HandledConnection } from '../handled-connection.js';
import { toSystemError } from '../wire-faults.js';
import {
  FAILED,
  PENDING,
  WRITTEN,
  type ConnectionHandler,
  type WireError,
  type WriteOutcome,
} from '../wire.js';
import type { BatchedWriter } from '../write-batch.js';
import { EPOLLERR, EPOLLET, EPOLLHUP, EPOLLIN, EPOLLOUT, EPOLLPRI, EPOLLRDHUP } from './reactor.js';
import type { Reactor, Watcher } from './reactor.js';
import { sendQueue } from './send-queue.js';
import { WOULD_BLOCK } from './system-calls.js';

/** Asked for once: a pause costs no call of the system. */
const WATCHED = EPOLLIN | EPOLLPRI | EPOLLRDHUP | EPOLLET;
const BROKEN = EPOLLERR | EPOLLHUP;
/** After these a read that does not fill its buffer has not seen everything: an end follows, or it stopped at urgent data. */
const INTERRUPTED = BROKEN | EPOLLRDHUP | EPOLLPRI;
/** Reads before others have their turn. */
const MOST_READS = 8;

const CONNECTING = 0;
const OPEN = 1;
/** `onClose` is due. */
const CLOSED = 2;
const GONE = 3;

/** The bytes of a TCP socket in both directions, and its end. One object, because every request touches all of it. */
export abstract class EpollStream extends HandledConnection implements Watcher, BatchedWriter {
  serial = 0;
  protected readonly reactor: Reactor;
  /** Negative before there is a socket and after it. */
  protected fd = -1;
  protected buffer: Buffer | undefined = undefined;
  /** The handler wants bytes. */
  protected isWanted = false;
  #state = CONNECTING;
  /** Events that reads have not used up. */
  #readable = 0;
  /** Bytes that wait in the batch of this turn. */
  #batched = 0;
  /** What the kernel has not taken. */
  #queue: Buffer[] | undefined = undefined;
  #isEnding = false;
  #hasPeerEnded = false;
  #isDeferred = false;
  #owesDrain = false;
  /** From the first time that it is needed: it makes an event at once. */
  #watchesRoom = false;
  #isShut = false;
  /** The peer's FIN is not waited for. */
  #isClosing = false;
  #error: WireError | undefined = undefined;

  protected constructor(reactor: Reactor, handler: ConnectionHandler) {
    super(handler, reactor.report);
    this.reactor = reactor;
  }

  /** It is not connecting any more, for better or worse. */
  protected abstract settled(): void;

  protected get isClosed(): boolean {
    return this.#state >= CLOSED;
  }

  /** Takes a descriptor, or the negative errno of the try to get one. */
  protected attach(fd: number, isConnected: boolean): void {
    this.fd = fd;
    if (isConnected) this.#state = OPEN;
    else this.#watchesRoom = true;
    const status = fd < 0 ? fd : this.reactor.watch(fd, this, isConnected ? WATCHED : WATCHED | EPOLLOUT);
    if (status !== 0) this.fail(status);
  }

  /** Gives up the socket without a word to the handler. */
  protected detach(): number {
    const { fd } = this;
    this.reactor.release(fd);
    this.fd = -1;
    this.#state = GONE;
    return fd;
  }

  onEvents(events: number): void {
    if (events === 0) this.#isDeferred = false;
    this.#readable |= events & (EPOLLIN | INTERRUPTED);
    if (this.#state !== OPEN) this.#changeState(events);
    else if (this.#queue !== undefined && (events & (EPOLLOUT | BROKEN)) !== 0) this.#drain();
    if (!this.#isDeferred) this.#read();
  }

  #changeState(events: number): void {
    if (this.#state === CLOSED && events === 0) {
      this.#state = GONE;
      this.tellClose(this.#error);
    } else if (this.#state === CONNECTING && events !== 0) {
      const status = (events & BROKEN) === 0 ? 0 : this.reactor.system.takeError(this.fd);
      if (status === 0) this.#connected();
      else this.fail(status);
    }
  }

  #connected(): void {
    this.#state = OPEN;
    this.settled();
    this.tell('onConnect');
    if (!this.isClosed) this.#drain();
  }

  // — reading —

  readInto(buffer: Buffer): void {
    if (buffer.length === 0) return;
    const isFirst = this.buffer === undefined;
    this.buffer = buffer;
    if (isFirst && this.#mayRead) this.#defer();
  }

  resume(): void {
    if (this.isWanted) return;
    this.isWanted = true;
    if (this.#mayRead) this.#defer();
  }

  pause(): void {
    this.isWanted = false;
  }

  get #mayRead(): boolean {
    return this.#readable !== 0 && this.isWanted && this.#state === OPEN && !this.#hasPeerEnded;
  }

  #read(): void {
    for (let reads = 0; this.#mayRead && this.buffer !== undefined; reads++) {
      if (reads === MOST_READS) {
        this.#defer();
        return;
      }
      this.handler.beforeRead?.();
      const { buffer } = this;
      const length = this.reactor.system.receive(this.fd, buffer);
      if (length > 0) {
        if (length < buffer.length) this.#readable &= INTERRUPTED;
        this.received(buffer, length);
      } else this.#receivedNothing(length);
    }
  }

  #receivedNothing(status: number): void {
    this.#readable = 0;
    if (status === 0) {
      this.#hasPeerEnded = true;
      this.tell('onEnd');
      if (this.#isShut) this.#close(undefined);
    } else if (status !== WOULD_BLOCK) this.fail(status);
  }

  // — writing —

  write(bytes: Buffer, more?: Buffer): WriteOutcome {
    if (more !== undefined || !this.#isFree || !this.reactor.batch.add(this, bytes))
      return this.#writeNow(bytes, more);
    this.#batched += bytes.length;
    return WRITTEN;
  }

  writeConstant(bytes: Buffer): WriteOutcome {
    if (!this.#isFree || !this.reactor.batch.addConstant(this, bytes)) return this.#writeNow(bytes);
    this.#batched += bytes.length;
    return WRITTEN;
  }

  writeBatched(buffer: Buffer, start: number, end: number): boolean {
    this.#batched -= end - start;
    if (this.isClosed) return true;
    this.#send(buffer, start, end);
    if (this.#isEnding) this.#shutWhenIdle();
    return this.#queue === undefined;
  }

  get #isFree(): boolean {
    return this.#state === OPEN && this.#queue === undefined && !this.#isEnding;
  }

  #writeNow(bytes: Buffer, more?: Buffer): WriteOutcome {
    if (this.#batched > 0) this.reactor.batch.flush();
    if (this.#state >= CLOSED || this.#isEnding) return FAILED;
    if (!this.#isFree) (this.#queue ??= []).push(...(more === undefined ? [bytes] : [bytes, more]));
    else if (more === undefined) this.#send(bytes, 0, bytes.length);
    else this.#sendAll([bytes, more]);
    if (this.#queue === undefined) return this.isClosed ? FAILED : WRITTEN;
    this.#owesDrain = true;
    return PENDING;
  }

  #send(buffer: Buffer, start: number, end: number): void {
    if (this.#queue !== undefined) {
      this.#queue.push(buffer.subarray(start, end));
      return;
    }
    // A short answer and FIN leave in one segment.
    const isFollowed = this.#isEnding || this.#batched > 0;
    const sent = this.reactor.system.sendRange(this.fd, buffer, { start, end, isFollowed });
    if (sent === end - start) return;
    if (sent >= 0 || sent === WOULD_BLOCK) this.#awaitRoom([buffer.subarray(start + Math.max(sent, 0), end)]);
    else this.fail(sent);
  }

  #sendAll(queue: Buffer[]): void {
    const status = sendQueue(this.reactor.system, this.fd, queue);
    this.#queue = undefined;
    if (status !== 0) this.fail(status);
    else if (queue.length > 0) this.#awaitRoom(queue);
  }

  #awaitRoom(queue: Buffer[]): void {
    this.#queue = queue;
    if (!this.#watchesRoom) this.reactor.rewatch(this.fd, this, WATCHED | EPOLLOUT);
    this.#watchesRoom = true;
  }

  #drain(): void {
    if (this.#queue !== undefined) this.#sendAll(this.#queue);
    if (this.#queue !== undefined || this.isClosed) return;
    if (this.#owesDrain) {
      this.#owesDrain = false;
      this.tell('onDrain');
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

  /** With an error, or with a negative errno. */
  fail(error: WireError | number): void {
    this.#close(typeof error === 'number' ? toSystemError(error) : error);
  }

  #shutWhenIdle(): void {
    if (this.#state !== OPEN || this.#batched > 0 || this.#queue !== undefined) return;
    // A close with unread bytes drops what the kernel holds back for FIN, so FIN is sent by itself first.
    const status = this.#isShut ? 0 : this.reactor.system.shutdown(this.fd);
    this.#isShut = true;
    if (this.#isClosing || this.#hasPeerEnded) this.#close(undefined);
    else if (status !== 0) this.fail(status);
  }

  #close(error: WireError | undefined): void {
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
