/**
 * The longest time that a postponed socket is unwatched, and so the longest delay in detecting that its peer
 * has disconnected.
 */
const POSTPONED_MS = 50;

const WATCHED = 0;
const DUE = 1;
const POSTPONED = 2;

/**
 * Accepted sockets that are not in the epoll instance yet, by descriptor. Adding and removing a socket is a
 * twentieth of the cost of a single-request connection. No event is missed, because epoll reports the
 * readiness of a socket as soon as it is added.
 */
export class LateWatches {
  readonly #enter: (fd: number) => void;
  readonly #states: number[] = [];
  #postponed: number[] = [];

  constructor(enter: (fd: number) => void) {
    this.#enter = enter;
  }

  add(fd: number): void {
    // An array with a wide gap would become a dictionary.
    while (this.#states.length <= fd) this.#states.push(WATCHED);
    this.#states[fd] = DUE;
  }

  /** Removes a socket that was closed, or that the caller registers itself. Returns false if it was not in the set. */
  delete(fd: number): boolean {
    if (fd >= this.#states.length || this.#states[fd] === WATCHED) return false;
    this.#states[fd] = WATCHED;
    return true;
  }

  postpone(fd: number): void {
    if (fd >= this.#states.length || this.#states[fd] !== DUE) return;
    this.#states[fd] = POSTPONED;
    if (this.#postponed.push(fd) === 1) setTimeout(this.#enterPostponed, POSTPONED_MS).unref();
  }

  /** Called after the socket's first read. */
  enterIfDue(fd: number): void {
    if (this.#states[fd] === DUE && this.delete(fd)) this.#enter(fd);
  }

  readonly #enterPostponed = (): void => {
    const postponed = this.#postponed;
    this.#postponed = [];
    for (const fd of postponed) if (this.delete(fd)) this.#enter(fd);
  };
}
