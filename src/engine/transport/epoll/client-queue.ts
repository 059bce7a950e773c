import type { Overload } from '../overload.js';
import { EVENT_WORDS } from './system-calls.js';

/** The maximum number of clients in one batch. */
export const CLIENTS_AT_ONCE = 32;
/** A batch has fewer clients if they are expected to have sent more requests, because each needs a backend connection. */
const REQUESTS_AT_ONCE = 64;

interface WaitingClient {
  readonly fd: number;
  readonly serial: number;
  readonly arrivedAt: number;
  events: number;
  previous: WaitingClient | undefined;
  next: WaitingClient | undefined;
}

/**
 * The readable client sockets of a worker that is behind, in arrival order, each at most once. Reading a few at a time
 * lets the requests in progress finish first. Reading all at once would open a backend connection for every waiting
 * request, and each step of a request would wait for all others.
 */
export class ClientQueue {
  readonly #overload: Overload;
  readonly #bySocket = new Map<number, WaitingClient>();
  #first: WaitingClient | undefined = undefined;
  #last: WaitingClient | undefined = undefined;

  constructor(overload: Overload) {
    this.#overload = overload;
  }

  get isEmpty(): boolean {
    return this.#first === undefined;
  }

  get oldestArrival(): number | undefined {
    return this.#first?.arrivedAt;
  }

  /** A socket that is waiting already keeps its place. */
  add(fd: number, serial: number, events: number, now: number): void {
    const waiting = this.#bySocket.get(fd);
    if (waiting?.serial === serial) {
      waiting.events |= events;
      return;
    }
    // Its descriptor was closed, and has been reused.
    if (waiting) this.#remove(waiting);
    const client: WaitingClient = {
      fd,
      serial,
      arrivedAt: now,
      events,
      previous: this.#last,
      next: undefined,
    };
    this.#bySocket.set(fd, client);
    if (this.#last) this.#last.next = client;
    else this.#first = client;
    this.#last = client;
  }

  /** Writes the events of the next clients, and returns their number. `cpuMs` is the CPU time of the thread. */
  takeInto(events: Int32Array, now: number, cpuMs: number): number {
    if (!this.#first) return 0;
    const next = this.#overload.planBatch(this.#first.arrivedAt, now, cpuMs);
    let end = 0;
    const size = Math.min(CLIENTS_AT_ONCE, REQUESTS_AT_ONCE / this.#overload.requestsPerClient);
    while (end < size) {
      const client = next === 'oldest' ? this.#first : this.#last;
      if (!client) break;
      this.#remove(client);
      const at = end++ * EVENT_WORDS;
      events[at] = client.events;
      events[at + EVENT_WORDS - 2] = client.fd;
      events[at + EVENT_WORDS - 1] = client.serial;
    }
    this.#overload.countClients(end);
    return end;
  }

  #remove(client: WaitingClient): void {
    const { previous, next } = client;
    if (previous) previous.next = next;
    else this.#first = next;
    if (next) next.previous = previous;
    else this.#last = previous;
    this.#bySocket.delete(client.fd);
  }

  clear(): void {
    this.#bySocket.clear();
    this.#first = this.#last = undefined;
  }
}
