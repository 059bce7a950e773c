import { type MessageBus, Topic } from '../../../engine/base/threads/message-bus.js';

/** One authenticator's access to the last key set that any worker has fetched from its source. */
export interface KeySetShare {
  latest(): string | undefined;
  /** Returns the function that publishes the result of the fetch. */
  beginFetch(): (text: string) => void;
  release(): void;
}

interface FetchedKeySet {
  readonly source: string;
  readonly trust: string;
  readonly text: string;
  /** When the fetch began, on the clock that all threads share. A slow response must not bring back a withdrawn key. */
  readonly at: bigint;
}

interface Entry {
  readonly shares: Set<KeySetShare>;
  readonly expiry: NodeJS.Timeout;
  fetched?: FetchedKeySet;
}

const FETCHED = new Topic<FetchedKeySet>('key set fetched');
/** A worker that replaces another has missed the earlier fetches. */
const WANTED = new Topic<true>('key sets wanted');
/** How long a key set outlasts its last policy, which an edit may delete and create again. */
const UNUSED_MS = 5 * 60_000;

/** A worker's copy of the last key set of each configured source. */
export class KnownKeySets {
  readonly #bus: MessageBus;
  readonly #entries = new Map<string, Entry>();
  #hasRequested = false;

  constructor(bus: MessageBus) {
    this.#bus = bus;
    bus.subscribe(FETCHED, (fetched) => {
      this.#learn(fetched);
    });
    bus.subscribe(WANTED, () => {
      for (const { fetched } of this.#entries.values()) if (fetched) bus.publish(FETCHED, fetched);
    });
  }

  /** @param trustOf the current TLS settings. A BackendTLSPolicy changes them without a change of the authenticator. */
  share(source: string, trustOf: () => string): KeySetShare {
    if (!this.#hasRequested) this.#bus.publish(WANTED, true);
    this.#hasRequested = true;
    const entry = this.#entryOf(source);
    const share: KeySetShare = {
      latest: () => (entry.fetched?.trust === trustOf() ? entry.fetched.text : undefined),
      beginFetch: () => {
        const begun = { source, trust: trustOf(), at: process.hrtime.bigint() };
        return (text) => {
          if (text !== share.latest()) this.#bus.publish(FETCHED, { ...begun, text });
          this.#learn({ ...begun, text });
        };
      },
      release: () => {
        entry.shares.delete(share);
        entry.expiry.refresh();
      },
    };
    entry.shares.add(share);
    return share;
  }

  #learn(fetched: FetchedKeySet): void {
    const entry = this.#entryOf(fetched.source);
    if (!entry.fetched || entry.fetched.at <= fetched.at) entry.fetched = fetched;
  }

  #entryOf(source: string): Entry {
    const entry = this.#entries.get(source) ?? {
      shares: new Set(),
      expiry: setTimeout(() => {
        if (this.#entries.get(source)?.shares.size === 0) this.#entries.delete(source);
      }, UNUSED_MS).unref(),
    };
    this.#entries.set(source, entry);
    return entry;
  }
}
