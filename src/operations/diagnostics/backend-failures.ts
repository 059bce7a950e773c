import { BACKEND_EVENTS, type EndpointFailure } from '../../engine/runtime/data-plane/backend-watch.js';
import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import type { Logger } from '../../shared/telemetry/logger.js';

export interface KnownFailure extends EndpointFailure {
  /** Key of the upstream. */
  readonly backend: string;
  readonly endpoint: string;
  readonly atMs: number;
  /** More than one request has failed since the last success. */
  readonly isRepeated?: boolean;
}

/** Without requests nothing is known about an endpoint, so an old failure is no longer shown. */
export const FAILURE_LIFETIME_MS = 10 * 60_000;

/** The last error of each failing endpoint, from all workers. Logs when an endpoint becomes unreachable and when it recovers. */
export class BackendFailures {
  readonly #bus: MessageBus;
  readonly #now: () => number;
  /** The least recently reported first. */
  readonly #failures = new Map<string, KnownFailure>();

  constructor(bus: MessageBus, logger: Logger, now: () => number = Date.now) {
    this.#bus = bus;
    this.#now = now;
    bus.subscribe(BACKEND_EVENTS, ({ backend, endpoint, failure }) => {
      const key = `${backend} ${endpoint}`;
      const wasUnreachable = isUnreachable(this.#failures.get(key));
      // Workers report server errors only after several in a row.
      const isRepeated =
        this.#failures.has(key) || failure?.kind === 'status' || failure?.kind === 'truncated';
      this.#failures.delete(key);
      if (failure) this.#failures.set(key, { ...failure, backend, endpoint, atMs: now(), isRepeated });
      if (isUnreachable(failure) && !wasUnreachable)
        logger.warn({ backend, endpoint, problem: failure?.detail }, 'backend endpoint is unreachable');
      if (wasUnreachable && !failure) logger.info({ backend, endpoint }, 'backend endpoint has recovered');
      this.#expire();
    });
  }

  current(): readonly KnownFailure[] {
    this.#expire();
    return [...this.#failures.values()];
  }

  #expire(): void {
    for (const [key, { backend, endpoint, atMs }] of this.#failures) {
      if (this.#now() - atMs < FAILURE_LIFETIME_MS) return;
      this.#failures.delete(key);
      this.#bus.publish(BACKEND_EVENTS, { backend, endpoint, failure: undefined });
    }
  }
}

export function isUnreachable(failure: EndpointFailure | undefined): boolean {
  return failure?.kind === 'connect' || failure?.kind === 'tls';
}
