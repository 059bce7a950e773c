import type { ResultStatus } from '../../cache/cache-result.js';
import { addResult } from '../../cache/semantics/received-fields.js';
import { cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { StoredObject } from '../../cache/stores/cache-store.js';
import {
  ALONE,
  FAILED,
  type FlightTable,
  type FlightClaim,
  type FlightOutcome,
  STORED,
  NO_RESPONSE,
} from '../../cache/flights/flight-table.js';
import { FieldList, type Fields } from '../../exchange/message/fields.js';
import { type CacheVerdict, FETCH, TAKEN } from '../../exchange/contracts/response-cache.js';
import { acceptedCodings } from '../query/accepted-codings.js';
import { type BackendResponse, decodeResponse } from '../fetch/backend-response.js';
import { type ClientQuery, identityOf, type SeriesIdentity } from '../query/client-query.js';
import { crossOriginFields } from './cross-origin-fields.js';
import { describeStored } from '../describe-stored.js';
import { relayResponse } from '../fetch/relay-response.js';
import type { ObjectQuery } from '../provider.js';
import { askPlainly } from '../query/query-request.js';
import { type Recorded, RecordingTap } from '../fetch/recording-tap.js';
import { sendChunks } from './send-response.js';
import { PATIENCE_MS, THREAD_PATIENCE_MS } from '../fetch/series-flights.js';
import { DEFAULT_VOLATILE_MS } from '../store/volatile-window.js';

/** A query that somebody has now. */
interface TrackedReference extends ClientQuery {
  readonly seriesQuery: ObjectQuery;
  readonly identity: SeriesIdentity;
}

type ObjectOutcome =
  | { readonly type: 'response'; readonly response: BackendResponse }
  /** The backend gave none. */
  | { readonly type: 'failed'; readonly status: number }
  /** Too large to be given to all: each asks for itself. */
  | { readonly type: 'too-large' }
  /** Nobody knows: one of those who waited asks again. */
  | { readonly type: 'lost' };

interface ObjectFlight {
  readonly startedAtMs: number;
  readonly waiting: ((outcome: ObjectOutcome) => void)[];
}

interface ObjectResponderOptions {
  readonly sharedTable: FlightTable;
  readonly now: () => number;
}

/** Responses that are stored as a whole for a short time, for each who may see them. */
export class ObjectResponder {
  readonly #sharedTable: FlightTable;
  readonly #now: () => number;
  readonly #flights = new Map<string, ObjectFlight>();

  constructor({ sharedTable, now }: ObjectResponderOptions) {
    this.#sharedTable = sharedTable;
    this.#now = now;
  }

  sendResponse(client: ClientQuery, query: ObjectQuery): CacheVerdict {
    const asked = { ...client, seriesQuery: query, identity: identityOf(client, query.key) };
    if (!client.isReload && this.#respondStored(asked)) return TAKEN;
    const flight = this.#flights.get(asked.identity.key);
    if (!flight || this.#now() - flight.startedAtMs > PATIENCE_MS) return this.#ask(asked);
    this.#await(asked, flight);
    return TAKEN;
  }

  #respondStored(asked: TrackedReference): boolean {
    const { store, key } = asked.identity;
    const [stored] = store.lookup(cacheKeyOf(key));
    const leftMs = stored ? this.#leftMs(asked, stored) : 0;
    const leased = stored && leftMs > 0 ? store.lease(stored) : undefined;
    if (!stored || !leased) return false;
    const { length, fields, arrivedAtMs } = stored.response;
    const body = Buffer.from(leased.subarray(0, length));
    store.release(stored, leased);
    const head = new FieldList([...fields]);
    const ageSeconds = Math.max(0, Math.floor((this.#now() - arrivedAtMs) / 1000));
    head.set('age', String(ageSeconds));
    describe(asked, head, 'hit', `hit; ttl=${String(Math.floor(leftMs / 1000))}`);
    const [accepted] = acceptedCodings(asked.exchange.request.fields.get('accept-encoding'));
    sendChunks(asked.exchange, head, [body], { accepted });
    return true;
  }

  /** How long it still holds: for good when it was asked after its data had become final. */
  #leftMs(
    { seriesQuery: query, identity, plan }: TrackedReference,
    { response: { arrivedAtMs } }: StoredObject,
  ): number {
    const { volatileMs = DEFAULT_VOLATILE_MS, maxTtlMs = Infinity, defaultTtlMs } = plan.policy;
    const finalAtMs = (query.settledAtMs ?? Infinity) + volatileMs;
    const ttlMs = arrivedAtMs >= finalAtMs ? identity.ttlMs : (defaultTtlMs ?? query.ttlMs);
    return arrivedAtMs + Math.min(ttlMs, maxTtlMs) - this.#now();
  }

  #await(asked: TrackedReference, { waiting }: ObjectFlight): void {
    const { exchange } = asked;
    waiting.push((outcome) => {
      if (exchange.closed) return;
      if (outcome.type === 'response') relayResponse(asked, outcome.response, 'proxy-hit');
      else if (outcome.type === 'failed')
        exchange.refuse(outcome.status, 'the backend did not respond to the collapsed request');
      else if (!this.#respondStored(asked)) this.#askAgain(asked, outcome.type === 'too-large');
    });
  }

  #askAgain(asked: TrackedReference, isAlone: boolean): void {
    const { key } = asked.identity;
    const known = isAlone ? undefined : this.#flights.get(key);
    if (known) {
      this.#await(asked, known);
      return;
    }
    const flight = isAlone ? undefined : this.#begin(key);
    this.#record(asked, flight, undefined);
    asked.exchange.forward();
  }

  #begin(key: string): ObjectFlight {
    const flight = { startedAtMs: this.#now(), waiting: [] };
    this.#flights.set(key, flight);
    return flight;
  }

  #ask(asked: TrackedReference): CacheVerdict {
    const { key } = asked.identity;
    const flight = this.#begin(key);
    const endWaiting = (outcome: FlightOutcome): void => {
      clearTimeout(patience);
      this.#end(key, flight, reportedBy(outcome));
    };
    const claim = this.#sharedTable.claim(cacheKeyOf(key), endWaiting);
    const patience = claim ? undefined : setTimeout(endWaiting, THREAD_PATIENCE_MS, FAILED);
    if (!claim) {
      this.#await(asked, flight);
      return TAKEN;
    }
    this.#record(asked, flight, claim);
    return FETCH;
  }

  /** The client's own exchange asks; what comes is stored, and for all who wait. */
  #record(asked: TrackedReference, flight: ObjectFlight | undefined, claim: FlightClaim | undefined): void {
    const { exchange, identity, plan } = asked;
    const since = identity.store.moment;
    askPlainly(exchange.request);
    exchange.tap = new RecordingTap({
      mostBytes: identity.store.maxObjectBytes,
      onHead: (_exchange, { status, fields }) => {
        plan.responseOperations?.apply(fields);
        const result = status === 200 ? 'kmiss' : 'proxy-error';
        describe(asked, fields, result, `fwd=uri-miss; fwd-status=${String(status)}`);
      },
      done: (recorded) => {
        this.#settle(asked, recorded, since, (outcome) => {
          claim?.end(CLAIM_ENDS[outcome.type]);
          if (flight) this.#end(identity.key, flight, outcome);
        });
      },
    });
  }

  #settle(
    asked: TrackedReference,
    recorded: Recorded,
    since: number,
    done: (outcome: ObjectOutcome) => void,
  ): void {
    if (recorded.type !== 'response') {
      done(recorded);
      return;
    }
    decodeResponse(recorded.response, MOST_DECODED_BYTES, (response) => {
      if (response?.status === 200 && asked.seriesQuery.isWhole(response.body))
        this.#keep(asked, response, since);
      done(response ? { type: 'response', response } : { type: 'too-large' });
    });
  }

  #keep({ identity, plan }: TrackedReference, { fields, body }: BackendResponse, since: number): void {
    const writer = identity.store.begin(cacheKeyOf(identity.key), { length: body.length, since });
    if (!writer?.write(body)) return;
    const said = [
      'content-type',
      fields.get('content-type') ?? 'application/json',
      ...crossOriginFields(fields),
    ];
    writer.commit(describeStored(identity, { length: body.length, arrivedAtMs: this.#now(), fields: said }));
    plan.record.noteStored();
  }

  #end(key: string, flight: ObjectFlight, outcome: ObjectOutcome): void {
    if (this.#flights.get(key) === flight) this.#flights.delete(key);
    for (const notify of flight.waiting.splice(0)) notify(outcome);
  }
}

/** What another thread says. */
function reportedBy(outcome: FlightOutcome): ObjectOutcome {
  if (outcome === NO_RESPONSE) return { type: 'failed', status: 504 };
  return { type: outcome === ALONE ? 'too-large' : 'lost' };
}

/** What other threads are told. */
const CLAIM_ENDS = { response: STORED, failed: NO_RESPONSE, 'too-large': ALONE, lost: FAILED } as const;

const MOST_DECODED_BYTES = 64 * 1024 * 1024;

function describe(
  { exchange, plan, identity }: TrackedReference,
  fields: Fields,
  status: ResultStatus,
  cacheStatus: string,
): void {
  fields.remove('x-trickster-result');
  addResult(exchange, fields, { status, cacheStatus }, { plan, key: cacheKeyOf(identity.key) });
}
