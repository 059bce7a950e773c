import { threadCpuMs } from '../../../shared/util/process/thread-cpu.js';
import type { HandleBindings } from '../handle/handle-bindings.js';
import { Overload } from '../overload.js';
import type { FaultReport } from '../transport.js';
import { beginTurn, endTurn } from '../turn-end.js';
import type { WriteBatch } from '../write-batch.js';
import { ClientQueue } from './client-queue.js';
import type { DescriptorSet } from './descriptor-set.js';
import { JointSends } from './joint-sends.js';
import { LateWatches } from './late-watches.js';
import type { LibuvLoop } from './libuv-loop.js';
import { GuestDriver, HostDriver, type LoopDriver } from './loop-driver.js';
import { MIN_READERS, ReadAhead } from './read-ahead.js';
import { EVENT_WORDS, type Pinned, type SystemCalls } from './system-calls.js';
import { MAX_TRANSFERS, Transfers } from './transfers.js';

export const EPOLLIN = 0x1;
export const EPOLLPRI = 0x2;
export const EPOLLOUT = 0x4;
export const EPOLLERR = 0x8;
export const EPOLLHUP = 0x10;
export const EPOLLRDHUP = 0x2000;
/** Edge-triggered mode: an event reports a change and is not repeated. */
export const EPOLLET = 1 << 31;

/** The events that a TCP socket is registered for, once, so that pausing needs no system call. */
export const STREAM_EVENTS = EPOLLIN | EPOLLPRI | EPOLLRDHUP | EPOLLET;

const MAX_EVENTS = 512;
/** The slots after epoll's events hold the events that are synthesized for newly accepted sockets. */
const EVENT_SLOTS = 2 * MAX_EVENTS;
/** With more events than this in one poll, clients start to wait in a queue. */
const MAX_UNQUEUED = 128;
/** Waiting clients get at least this share of the time that work in progress takes, so that downloads cannot starve them. */
const CLIENT_SHARE = 0.4;
const SERIALS = 0x3fffffff;

/** The callbacks through which the reactor notifies a socket. */
export interface Watcher {
  /**
   * Set by the reactor. Distinguishes the socket's events from those of an earlier socket with the same
   * descriptor.
   */
  serial: number;
  /** The socket was accepted, so its input is new work. */
  readonly isClient?: boolean;
  /** Called with the epoll events, or with 0 after {@link Reactor.defer}. */
  onEvents(events: number): void;
  /** Called before `onEvents` when many sockets are ready, so that the socket can join their batched read. */
  beforeEvents?(events: number, ahead: ReadAhead): void;
  /** Called after {@link Reactor.adopt} with a negative errno if the socket cannot be watched. */
  onUnwatchable?(status: number): void;
}

export interface ReactorParts {
  readonly system: SystemCalls;
  readonly loop: LibuvLoop;
  readonly bindings: HandleBindings;
  readonly batch: WriteBatch;
  readonly descriptors: DescriptorSet;
  readonly report: FaultReport;
}

/**
 * An epoll instance beside Node's event loop. All ready sockets are handled in one batch, instead of one callback each.
 * The instance exists, and keeps the thread alive, as long as it has sockets.
 */
export class Reactor {
  /** Counts the rounds in which every ready socket has been served. */
  round = 0;
  readonly system: SystemCalls;
  readonly batch: WriteBatch;
  readonly report: FaultReport;
  readonly sends: JointSends;
  readonly overload = new Overload();
  readonly #clients = new ClientQueue(this.overload);
  /** The latest poll used the queue of clients. */
  #wasBehind = false;
  readonly #ahead: ReadAhead;
  readonly #loop: LibuvLoop;
  readonly #bindings: HandleBindings;
  readonly #descriptors: DescriptorSet;
  readonly #events = new Int32Array(EVENT_SLOTS * EVENT_WORDS);
  readonly #pinnedEvents: Pinned<Int32Array>;
  /** Indexed by descriptor. */
  readonly #watchers: (Watcher | undefined)[] = [];
  readonly #late = new LateWatches((fd) => {
    this.#enter(fd, STREAM_EVENTS);
  });
  /** The number of current events. Outside of a batch, no event can be added. */
  #count = EVENT_SLOTS;
  #watched = 0;
  #serial = 0;
  #epoll = -1;
  #driver: LoopDriver | undefined;
  #deferred: Watcher[] = [];
  #isRunning = false;
  #isScheduled = false;

  constructor({ system, loop, bindings, batch, descriptors, report }: ReactorParts) {
    this.system = system;
    this.batch = batch;
    this.#pinnedEvents = system.pin(this.#events.subarray(0, MAX_EVENTS * EVENT_WORDS));
    this.report = report;
    this.#loop = loop;
    this.#bindings = bindings;
    this.#descriptors = descriptors;
    const transfers = new Transfers(system, descriptors);
    this.sends = batch.joint = new JointSends(transfers);
    this.#ahead = new ReadAhead(transfers);
    batch.steady = this.#ahead.readBuffer;
  }

  /** Returns a new socket, which must be closed with `close`, or a negative errno. */
  open(family: number, type: number): number {
    return this.#own(this.system.socket(family, type));
  }

  /** Like `open`, but accepts the next pending connection of a listening socket. */
  accept(fd: number, peer: Pinned<Buffer>): number {
    return this.#own(this.system.accept(fd, peer));
  }

  /** Returns 0 or a negative errno. */
  watch(fd: number, watcher: Watcher, events: number): number {
    const status = this.#start() || this.#add(fd, watcher, events);
    if (status === 0) this.#watched++;
    else if (this.#watched === 0) this.#stop();
    return status;
  }

  /**
   * Like `watch` with {@link STREAM_EVENTS}, for a newly accepted socket. Its first bytes have usually
   * arrived already, so it is treated as readable after the current events, and watched only afterwards.
   */
  adopt(fd: number, watcher: Watcher): number {
    if (this.#count === EVENT_SLOTS || !this.#clients.isEmpty) return this.watch(fd, watcher, STREAM_EVENTS);
    this.#position(fd, watcher);
    this.#watched++;
    this.#late.add(fd);
    const at = this.#count++ * EVENT_WORDS;
    this.#events[at] = EPOLLIN;
    this.#events[at + EVENT_WORDS - 2] = fd;
    this.#events[at + EVENT_WORDS - 1] = watcher.serial;
    return 0;
  }

  /** Delays watching an adopted socket that expects no more input. It is watched later if it is still open. */
  postpone(fd: number): void {
    this.#late.postpone(fd);
  }

  /** Changes the events of a watched socket. */
  rewatch(fd: number, watcher: Watcher, events: number): void {
    if (this.#late.delete(fd)) this.#enter(fd, events);
    else this.system.rewatch(this.#epoll, fd, events, watcher.serial);
  }

  close(fd: number): void {
    if (fd < 0) return;
    this.#forget(fd);
    this.system.close(fd);
  }

  /** Delivers the events of a watched socket to another watcher from now on. */
  handOver(fd: number, successor: Watcher): void {
    successor.serial = this.#watchers[fd]?.serial ?? 0;
    this.#watchers[fd] = successor;
  }

  /**
   * Calls the watcher from a fresh stack, after the current events. If it defers again from there, it waits
   * for the next batch.
   */
  defer(watcher: Watcher): void {
    this.#deferred.push(watcher);
    if (!this.#isRunning) this.#schedule();
  }

  #own(fd: number): number {
    if (fd >= 0) this.#descriptors.add(fd);
    return fd;
  }

  #forget(fd: number): void {
    this.#descriptors.delete(fd);
    if (this.#watchers[fd] === undefined) return;
    this.#watchers[fd] = undefined;
    this.#late.delete(fd);
    if (--this.#watched === 0) this.#stop();
  }

  #add(fd: number, watcher: Watcher, events: number): number {
    this.#position(fd, watcher);
    const status = this.system.watch(this.#epoll, fd, events, watcher.serial);
    if (status !== 0) this.#watchers[fd] = undefined;
    return status;
  }

  #position(fd: number, watcher: Watcher): void {
    watcher.serial = this.#serial = (this.#serial + 1) & SERIALS;
    // An array with a wide gap would become a dictionary.
    while (this.#watchers.length <= fd) this.#watchers.push(undefined);
    this.#watchers[fd] = watcher;
  }

  #enter(fd: number, events: number): void {
    const watcher = this.#watchers[fd];
    const status = watcher ? this.system.watch(this.#epoll, fd, events, watcher.serial) : 0;
    if (status !== 0) watcher?.onUnwatchable?.(status);
  }

  #start(): number {
    if (this.#driver !== undefined) return 0;
    const epoll = this.system.createEpoll();
    if (epoll < 0) return epoll;
    this.#epoll = epoll;
    if (HostDriver.isTaken) {
      const guest = (this.#driver = new GuestDriver(this.#bindings, this.#poll));
      return guest.open(epoll);
    }
    this.#own(epoll);
    const host = (this.#driver = new HostDriver(this.#loop, this.#poll, () => {
      this.close(epoll);
    }));
    return this.#add(this.#loop.fd, host, EPOLLIN);
  }

  #stop(): void {
    this.#driver?.stop();
    this.#driver = undefined;
    this.#clients.clear();
    this.#descriptors.closeIoContext();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#clients.isEmpty) this.#run(0);
      else this.#poll(0);
    });
  }

  readonly #poll = (timeoutMs: number): number => {
    const isBehind = !this.#clients.isEmpty;
    const count = this.system.poll(this.#epoll, this.#pinnedEvents, isBehind ? 0 : timeoutMs);
    if (count < MAX_EVENTS) this.round = (this.round + 1) & SERIALS;
    if (isBehind || (count > MAX_UNQUEUED && this.overload.limitMs > 0)) return this.#runBehind(count);
    if (this.#wasBehind) this.overload.reset();
    this.#wasBehind = false;
    if (count > 0) this.#run(count);
    return count;
  };

  /** Continues the work in progress, and then reads some of the waiting clients. Returns the number of events. */
  #runBehind(polled: number): number {
    this.#wasBehind = true;
    const polledAt = performance.now();
    let handled = this.#queueClients(polled, polledAt);
    this.overload.waitingSince = this.#clients.oldestArrival ?? polledAt;
    const began = threadCpuMs();
    this.#run(handled);
    let cpuMs = threadCpuMs();
    const until = cpuMs + (cpuMs - began) * CLIENT_SHARE;
    do {
      const count = this.#clients.takeInto(this.#events, performance.now(), cpuMs);
      this.overload.postponed = this.overload.isCongested ? [] : undefined;
      // Work in progress that was deferred must not use up the clients' share.
      this.#run(count, this.#deferred.length);
      handled += count;
    } while (!this.#clients.isEmpty && (cpuMs = threadCpuMs()) < until);
    return handled;
  }

  /** Moves the input events of clients to their queue. Returns the number of the other events. */
  #queueClients(count: number, now: number): number {
    const events = this.#events;
    let kept = 0;
    for (let at = 0; at < count * EVENT_WORDS; at += EVENT_WORDS) {
      const watcher = this.#watcherAt(at);
      const happened = events[at] ?? 0;
      const input = watcher?.isClient === true ? happened & ~EPOLLOUT : 0;
      if (input !== 0) this.#clients.add(events[at + EVENT_WORDS - 2] ?? 0, watcher?.serial ?? 0, input, now);
      if (happened === input) continue;
      for (let word = 1; word < EVENT_WORDS; word++)
        events[kept * EVENT_WORDS + word] = events[at + word] ?? 0;
      events[kept++ * EVENT_WORDS] = happened & ~input;
    }
    return kept;
  }

  /** Handles the first `count` events, and then the deferred watchers from the index `firstDeferred` on. */
  #run(count: number, firstDeferred = 0): void {
    this.#isRunning = true;
    // Under load, waiting for the end of Node's iteration lets more frames share a write.
    const isLight = count < MIN_READERS;
    if (isLight) beginTurn();
    this.batch.cork();
    this.#count = count;
    for (let start = 0, end; start < this.#count; start = end) {
      end = Math.min(start + MAX_TRANSFERS, this.#count);
      this.#dispatch(start, end);
    }
    for (let position = count; position < this.#count; position++)
      this.#late.enterIfDue(this.#events[(position + 1) * EVENT_WORDS - 2] ?? 0);
    this.#count = EVENT_SLOTS;
    if (this.#deferred.length > firstDeferred) this.#callDeferred(firstDeferred);
    if (this.overload.postponed) this.#callPostponed(this.overload.postponed);
    if (isLight) endTurn();
    this.batch.uncork();
    this.#isRunning = false;
    if (this.#deferred.length > 0 || !this.#clients.isEmpty) this.#schedule();
  }

  /** Dispatches the events in this index range. */
  #dispatch(start: number, end: number): void {
    const events = this.#events;
    if (end - start >= MIN_READERS) {
      for (let at = start * EVENT_WORDS; at < end * EVENT_WORDS; at += EVENT_WORDS)
        this.#watcherAt(at)?.beforeEvents?.(events[at] ?? 0, this.#ahead);
      this.#ahead.read();
    }
    for (let at = start * EVENT_WORDS; at < end * EVENT_WORDS; at += EVENT_WORDS) {
      const watcher = this.#watcherAt(at);
      if (watcher !== undefined) this.#call(watcher, events[at] ?? 0);
      if (end - start < MIN_READERS) this.batch.flush();
    }
    // Flush before other reads reuse the buffer. Connections that close with their last write are notified in
    // this iteration.
    this.batch.flush();
  }

  #watcherAt(at: number): Watcher | undefined {
    const watcher = this.#watchers[this.#events[at + EVENT_WORDS - 2] ?? 0];
    return watcher?.serial === this.#events[at + EVENT_WORDS - 1] ? watcher : undefined;
  }

  #callDeferred(first: number): void {
    for (const watcher of this.#deferred.splice(first)) this.#call(watcher, 0);
  }

  #callPostponed(tasks: readonly (() => void)[]): void {
    this.overload.postponed = undefined;
    for (const onEvents of tasks) this.#call({ onEvents }, 0);
  }

  /** An exception must not abort the batch, because the events of the other sockets would not be repeated. */
  #call(watcher: Pick<Watcher, 'onEvents'>, events: number): void {
    try {
      watcher.onEvents(events);
    } catch (error) {
      this.report({ code: 'ERR_HANDLER_FAULT', error });
    }
  }
}
