import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { FAILED, OWN_TABLE } from '../../cache/flights/flight-table.js';
import type { BackgroundFetcher } from '../../pipeline/exchange/caching/response-cache.js';
import { PlainRequestHead } from '../../pipeline/exchange/message/heads.js';
import { CollapsedFetch, type FetchDemand } from '../fetch/collapsed-fetch.js';
import {
  isError,
  isFailure,
  type Recorded,
  type RecordingServices,
  RecordingTap,
} from '../fetch/recording-tap.js';
import type { PreliminaryQuery } from '../provider.js';
import type { ClientQuery } from './client-query.js';
import { subRequestHead } from './query-request.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

const LIFETIME_MS = 600_000;
/** How long a failed query that accompanies a volatile one is not sent again. */
const FAILURE_MS = 60_000;
/** The size limits for one response, and for all responses that a thread caches. */
const MAX_BYTES = 1024 * 1024;
const MAX_TOTAL_BYTES = 8 * MAX_BYTES;
const MAX_RESPONSES = 1000;

interface RequestedPreliminary extends Omit<PreliminaryQuery, 'key'> {
  /** Identifies the query and the caller. */
  readonly identity: string;
}

interface Remembered {
  readonly response: Buffer;
  readonly endMs: number;
}

/** The responses to the small queries that a provider needs before it can read a request. Each worker has its own. */
export class PreliminaryResponses {
  readonly #background: BackgroundFetcher;
  readonly #services: RecordingServices;
  readonly #remembered = new Map<string, Remembered>();
  readonly #fetches = new Map<string, CollapsedFetch<Recorded>>();
  /** When each failed query may be sent again. */
  readonly #retryAtMs = new BoundedMap<number>(MAX_RESPONSES);
  #bytes = 0;
  #volatileCount = 0;

  constructor(background: BackgroundFetcher, services: RecordingServices) {
    this.#background = background;
    this.#services = { ...services, sharedTable: OWN_TABLE };
  }

  /** All responses, if all are remembered. */
  find(queries: readonly RequestedPreliminary[]): readonly Buffer[] | undefined {
    return queries.some(({ isVolatile }) => isVolatile) ? undefined : this.#findAll(queries);
  }

  #findAll(queries: readonly RequestedPreliminary[]): readonly Buffer[] | undefined {
    const found = queries.flatMap(({ identity }) => {
      const remembered = this.#remembered.get(identity);
      return remembered && remembered.endMs > this.#services.now() ? [remembered.response] : [];
    });
    return found.length === queries.length ? found : undefined;
  }

  /** Sends the queries on behalf of a client. `done` gets undefined if one of them has no response. */
  request(
    client: ClientQuery,
    queries: readonly RequestedPreliminary[],
    done: (responses: readonly Buffer[] | undefined) => void,
  ): void {
    const isSuspended = queries.some(({ identity }) => this.#isSuspended(identity));
    const mustFetch = queries.some(({ identity }) => !this.#fetches.has(identity));
    // A refused fetch would count as a failed one, and suspend its query for every client.
    if (isSuspended || (mustFetch && BACKEND_QUOTA.get(client.exchange)?.charge())) {
      queueMicrotask(() => {
        done(undefined);
      });
      return;
    }
    const own = queries.map((query) =>
      query.isVolatile ? { ...query, identity: `${query.identity}:${String(++this.#volatileCount)}` } : query,
    );
    // A volatile query is sent for every request, which must not also repeat the remembered ones.
    const hasVolatile = own.some(({ isVolatile }) => isVolatile);
    const sent = hasVolatile ? own.filter((query) => !this.#findAll([query])) : own;
    let open = sent.length;
    const settle = (): void => {
      open -= 1;
      if (open > 0) return;
      const responses = this.#findAll(own);
      for (const query of sent) {
        if (query.isVolatile) this.#forget(query.identity);
        // A query that was cancelled with its client has not failed.
        else if (hasVolatile && !client.exchange.closed && !this.#findAll([query]))
          this.#retryAtMs.set(query.identity, this.#services.now() + FAILURE_MS);
      }
      done(responses);
    };
    for (const query of sent) {
      const known = this.#fetches.get(query.identity);
      if (known) known.follow(client.exchange, settle);
      else this.#fetch(client, query, settle);
    }
  }

  #isSuspended(identity: string): boolean {
    const { refusals, now } = this.#services;
    return refusals.find(identity) !== undefined || (this.#retryAtMs.get(identity) ?? 0) > now();
  }

  #fetch(client: ClientQuery, { query, identity }: RequestedPreliminary, settle: () => void): void {
    const { exchange } = client;
    const head = subRequestHead(exchange, query, false);
    const start = (like: typeof exchange, done: (outcome: Recorded) => void, demand: FetchDemand): void => {
      const remember = (recorded: Recorded): void => {
        if (recorded.type === 'response' && recorded.response.status === 200)
          this.#remember(identity, recorded.response.body);
        done(recorded);
      };
      const tap = new RecordingTap({
        maxBytes: MAX_BYTES,
        client,
        key: identity,
        services: this.#services,
        demand,
        done: remember,
      });
      this.#background.fetch(like, PlainRequestHead.of(head), tap, query.body);
    };
    const fetch = new CollapsedFetch<Recorded>(this.#services, {
      fetchKey: identity,
      start,
      isFailure,
      isError,
      toWorkers: () => FAILED,
      fromWorker: () => ({ type: 'lost' }),
      onEnd: () => this.#fetches.delete(identity),
    });
    this.#fetches.set(identity, fetch);
    fetch.await(settle);
    const done = fetch.begin(exchange, true);
    if (done) start(exchange, done, fetch);
  }

  #remember(key: string, response: Buffer): void {
    this.#forget(key);
    this.#remembered.set(key, { response, endMs: this.#services.now() + LIFETIME_MS });
    this.#bytes += response.length;
    for (const oldest of this.#remembered.keys()) {
      if (this.#remembered.size <= MAX_RESPONSES && this.#bytes <= MAX_TOTAL_BYTES) break;
      this.#forget(oldest);
    }
  }

  #forget(key: string): void {
    this.#bytes -= this.#remembered.get(key)?.response.length ?? 0;
    this.#remembered.delete(key);
  }
}
