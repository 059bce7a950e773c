import { setTimeout } from 'node:timers/promises';

import { type TailLine, tailLines } from '../../../operations/management/api/tail.js';
import type { Reply } from '../../../operations/management/management-server.js';
import { tailReply } from '../../../operations/management/tail-handler.js';
import { messageOf } from '../../../shared/util/errors.js';
import { ManagementRefusal, requestManagement } from '../query-management.js';
import type { Replicas } from './pod-forwards.js';
import { MAX_LAG_MS } from './replica-queries.js';

const REATTACH_MS = 2_000;

/** Joins the tail streams of all replicas, including those that start later. */
export async function mergedTail(replicas: Replicas, { pathname, search }: URL): Promise<Reply> {
  const streams = new TailStreams(replicas, pathname + search);
  // A replica that hangs must not hold up the streams of the others.
  const patience = streams.firstAttached.then(() => setTimeout(MAX_LAG_MS, [], { ref: false }));
  const errors = await Promise.race([streams.attach(), patience]);
  if (streams.size === 0) {
    const [error] = errors;
    if (error instanceof ManagementRefusal) return { status: error.status, body: `${error.reason}\n` };
    return { status: 503, body: 'No replica responds.\n' };
  }
  return tailReply((write) => {
    streams.forwardTo(write);
    const timer = setInterval(() => void streams.attach(), REATTACH_MS);
    return () => {
      clearInterval(timer);
      streams.close();
    };
  });
}

class TailStreams {
  readonly #replicas: Replicas;
  readonly #path: string;
  readonly #controller = new AbortController();
  readonly #first = Promise.withResolvers<undefined>();
  readonly #attached = new Set<string>();
  /** Replicas whose failure has been reported since they were last attached. */
  readonly #reported = new Set<string>();
  /** Lines that arrive while other replicas are still being attached. */
  readonly #early: TailLine[] = [];
  #write = (lines: readonly TailLine[]): void => {
    this.#early.push(...lines);
  };

  constructor(replicas: Replicas, path: string) {
    this.#replicas = replicas;
    this.#path = path;
  }

  get firstAttached(): Promise<undefined> {
    return this.#first.promise;
  }

  get size(): number {
    return this.#attached.size;
  }

  /** Opens the streams that are missing, and resolves with the errors of those that could not be opened. */
  async attach(): Promise<readonly unknown[]> {
    const missing = this.#replicas.list().filter(({ name }) => !this.#attached.has(name));
    const errors = missing.map(async (replica) => {
      const { name } = replica;
      this.#attached.add(name);
      try {
        if ('error' in replica) throw new Error(replica.error);
        const { body } = await requestManagement(replica, this.#path, { signal: this.#controller.signal });
        this.#reported.delete(name);
        this.#first.resolve(undefined);
        if (body) void this.#relay(name, body);
        return [];
      } catch (error) {
        this.#detach(name, `its requests are missing: ${messageOf(error)}`);
        return [error];
      }
    });
    return (await Promise.all(errors)).flat();
  }

  forwardTo(write: (lines: readonly TailLine[]) => void): void {
    this.#write = write;
    write(this.#early.splice(0));
  }

  close(): void {
    this.#controller.abort();
  }

  async #relay(replica: string, body: AsyncIterable<Uint8Array>): Promise<void> {
    try {
      for await (const line of tailLines(body)) this.#write([{ ...line, replica }]);
    } catch {
      // A pod that stops resets its connections, which is the usual end of a stream.
    }
    this.#detach(replica, 'the stream has ended');
  }

  #detach(replica: string, error: string): void {
    this.#attached.delete(replica);
    if (!this.#reported.has(replica) && !this.#controller.signal.aborted) this.#write([{ replica, error }]);
    this.#reported.add(replica);
  }
}
