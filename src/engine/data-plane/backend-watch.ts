import type { ExchangeRecord } from '../exchange/exchange-record.js';
import { Topic, type MessageBus } from '../threads/message-bus.js';

export interface BackendEvent {
  /** Key of the upstream. */
  readonly backend: string;
  /** Why no connection can be made; undefined: it answers again. */
  readonly problem: string | undefined;
}

export const BACKEND_EVENTS = new Topic<BackendEvent>('backend-news');

/** What an {@link ExchangeRecord} says of its backend. */
interface RequestInfo extends Pick<ExchangeRecord, 'status' | 'attempts' | 'upstreamHeadAt' | 'detail'> {
  readonly backend: { readonly upstream?: { readonly key: string } | undefined } | undefined;
}

/** Notices the first request that reaches no endpoint of a backend, and the first that does again. */
export class BackendWatch {
  readonly #bus: MessageBus;
  readonly #unreachable = new Set<string>();

  constructor(bus: MessageBus) {
    this.#bus = bus;
    // What another worker has said is not said again.
    bus.subscribe(BACKEND_EVENTS, ({ backend, problem }) => {
      if (problem === undefined) this.#unreachable.delete(backend);
      else this.#unreachable.add(backend);
    });
  }

  /** Costs nothing while all is well. */
  note({ status, attempts, backend, upstreamHeadAt, detail }: RequestInfo): void {
    if (status !== 503 && this.#unreachable.size === 0) return;
    const key = backend?.upstream?.key;
    if (key === undefined || attempts === 0) return;
    if (upstreamHeadAt > 0) {
      if (this.#unreachable.delete(key))
        this.#bus.publish(BACKEND_EVENTS, { backend: key, problem: undefined });
    } else if (status === 503 && !this.#unreachable.has(key)) {
      this.#unreachable.add(key);
      this.#bus.publish(BACKEND_EVENTS, { backend: key, problem: detail });
    }
  }
}
