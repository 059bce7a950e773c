interface Deadline {
  remainingMs: number;
  readonly expire: () => void;
}

/** Deadlines of calls to another thread. Time passes only through `advance`, so a pause of the process expires nothing. */
export class CallDeadlines {
  readonly #open = new Set<Deadline>();

  /** Settles as `call` does, or rejects with the error of `onExpiry` after `ms`. */
  limit<T>(call: Promise<T>, ms: number, onExpiry: () => Error): Promise<T> {
    return new Promise((resolve, reject) => {
      const deadline = {
        remainingMs: ms,
        expire: () => {
          reject(onExpiry());
        },
      };
      this.#open.add(deadline);
      call.finally(() => this.#open.delete(deadline)).then(resolve, reject);
    });
  }

  advance(ms: number): void {
    for (const deadline of this.#open) {
      deadline.remainingMs -= ms;
      if (deadline.remainingMs > 0) continue;
      this.#open.delete(deadline);
      deadline.expire();
    }
  }
}
