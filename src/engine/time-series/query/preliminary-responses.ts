import type { Exchange } from '../../exchange/exchange.js';
import type { BackgroundFetcher } from '../../exchange/contracts/response-cache.js';
import type { PreliminaryQuery } from '../provider.js';
import { subRequestHead } from './query-request.js';
import { RecordingTap } from '../fetch/recording-tap.js';

/** How long a response holds. */
const HOLDS_MS = 600_000;
/** Longest answer that is read, and how many are remembered. */
const MOST_BYTES = 1024 * 1024;
const MOST_RESPONSES = 1000;

interface PreliminaryResult extends Pick<PreliminaryQuery, 'query'> {
  /** Of the query, and of who asks. */
  readonly identity: string;
}

interface Remembered {
  readonly response: Buffer;
  readonly endMs: number;
}

/** Responses to the small queries without whose responses a request cannot be read. */
export class PreliminaryResponses {
  readonly #background: BackgroundFetcher;
  readonly #now: () => number;
  readonly #remembered = new Map<string, Remembered>();
  /** Who waits for a response that is on its way. */
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(background: BackgroundFetcher, now: () => number) {
    this.#background = background;
    this.#now = now;
  }

  /** All responses, if they are remembered. */
  find(queries: readonly PreliminaryResult[]): readonly Buffer[] | undefined {
    const found = queries.flatMap(({ identity }) => {
      const remembered = this.#remembered.get(identity);
      return remembered && remembered.endMs > this.#now() ? [remembered.response] : [];
    });
    return found.length === queries.length ? found : undefined;
  }

  /** Asks in the name of a client. @param done gets nothing when one of them has no response. */
  ask(
    exchange: Exchange,
    queries: readonly PreliminaryResult[],
    done: (responses: readonly Buffer[] | undefined) => void,
  ): void {
    let open = queries.length;
    const settle = (): void => {
      open -= 1;
      if (open === 0) done(this.find(queries));
    };
    for (const seriesQuery of queries) {
      const waiting = this.#waiting.get(seriesQuery.identity);
      if (waiting) waiting.push(settle);
      else this.#fetch(exchange, seriesQuery, settle);
    }
  }

  #fetch(exchange: Exchange, { query, identity }: PreliminaryResult, settle: () => void): void {
    const waiting = [settle];
    this.#waiting.set(identity, waiting);
    const tap = new RecordingTap({
      mostBytes: MOST_BYTES,
      done: (recorded) => {
        if (recorded.type === 'response' && recorded.response.status === 200)
          this.#remember(identity, recorded.response.body);
        this.#waiting.delete(identity);
        for (const notify of waiting) notify();
      },
    });
    this.#background.fetch(exchange, subRequestHead(exchange, query, false), tap, query.body);
  }

  #remember(key: string, response: Buffer): void {
    this.#remembered.delete(key);
    this.#remembered.set(key, { response, endMs: this.#now() + HOLDS_MS });
    const [oldest] = this.#remembered.keys();
    if (this.#remembered.size > MOST_RESPONSES && oldest !== undefined) this.#remembered.delete(oldest);
  }
}
