import { TAIL_BATCHES, TAIL_STREAMS } from '../../engine/observability/tail/request-tail.js';
import { normalisePath } from '../../engine/base/http/normalise-path.js';
import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import { TAIL_ENTRIES_PER_SECOND, type TailFilter } from '../../shared/ir/tail.js';
import type { TailListener, TailSource } from '../management/tail-handler.js';
import { routeKeyPrefixes, withRouteId } from './object-ids.js';

const MAX_STREAMS = 8;

interface Stream {
  readonly filter: TailFilter;
  readonly listener: TailListener;
  second: number;
  /** Entries passed on in that second. */
  passed: number;
}

/** The main thread's part of the live tail: tells the workers what to send, and applies one rate limit to all of them. */
export class TailHub implements TailSource {
  readonly routePrefixes = routeKeyPrefixes;
  readonly loggedHeaders: TailSource['loggedHeaders'];
  readonly #bus: MessageBus;
  readonly #streams = new Map<number, Stream>();
  #nextNumber = 0;

  constructor(bus: MessageBus, loggedHeaders: TailSource['loggedHeaders'], now: () => number = Date.now) {
    this.loggedHeaders = loggedHeaders;
    this.#bus = bus;
    bus.subscribe(TAIL_BATCHES, ({ stream: number, entries, dropped }) => {
      const stream = this.#streams.get(number);
      if (!stream) return;
      const second = Math.floor(now() / 1000);
      if (second !== stream.second) Object.assign(stream, { second, passed: 0 });
      const passed = entries.slice(0, TAIL_ENTRIES_PER_SECOND - stream.passed);
      stream.passed += passed.length;
      stream.listener(passed.map(withRouteId), dropped + entries.length - passed.length);
    });
  }

  /** The streams of namespaces have their own limit, so that they take none from operators. */
  get isFull(): boolean {
    return (
      [...this.#streams.values()].filter(({ filter }) => filter.namespace === undefined).length >= MAX_STREAMS
    );
  }

  normalisedPath(text: string): string | undefined {
    const normalised = normalisePath(Buffer.from(text).toString('latin1'));
    return 'path' in normalised ? normalised.path : undefined;
  }

  open(filter: TailFilter, listener: TailListener): () => void {
    const number = this.#nextNumber++;
    this.#streams.set(number, { filter, listener, second: 0, passed: 0 });
    this.#publish();
    return () => {
      this.#streams.delete(number);
      this.#publish();
    };
  }

  #publish(): void {
    this.#bus.publish(
      TAIL_STREAMS,
      new Map([...this.#streams].map(([number, { filter }]) => [number, filter])),
    );
  }
}
