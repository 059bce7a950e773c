import { isInFuture } from '../../cache/stored-response.js';
import type { ResultStatus } from '../../cache/cache-result.js';
import { BypassTap } from '../../cache/fetch/bypass-tap.js';
import { ALONE, FAILED, STORED } from '../../cache/flights/flight-table.js';
import { addResult } from '../../cache/semantics/received-fields.js';
import { resultTerms } from '../../cache/sharing/query-gate.js';
import { type CacheKey, cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { StoredObject } from '../../cache/stores/cache-store.js';
import type { LowerTier } from '../../cache/tiers/lower-tier.js';
import {
  type BackgroundFetcher,
  type CacheVerdict,
  FETCH,
  TAKEN,
} from '../../pipeline/exchange/caching/response-cache.js';
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../pipeline/exchange/message/heads.js';
import { recentLifetimeMs } from '../check/self-check.js';
import { describeStored, storedFields } from '../describe-stored.js';
import type { BackendResponse } from '../fetch/backend-response.js';
import { CollapsedFetch, type FetchDemand, type Retry } from '../fetch/collapsed-fetch.js';
import { Handover } from '../fetch/handover.js';
import {
  refuseAfter,
  fromWorker,
  failureForWorkers,
  isError,
  isFailure,
  type Recorded,
  RecordingTap,
  type RecordingOptions,
  type RecordingServices,
} from '../fetch/recording-tap.js';
import { relayResponse } from '../fetch/relay-response.js';
import { MeasuringTap, ResponseSizes } from '../fetch/response-sizes.js';
import type { ObjectQuery } from '../provider.js';
import { acceptedCodings } from '../query/accepted-codings.js';
import {
  type ClientQuery,
  forwardUncached,
  identityOf,
  pass,
  type SeriesIdentity,
} from '../query/client-query.js';
import { accessLifetimeMs } from '../query/confirmed-access.js';
import type { HeaderMisses } from '../query/header-misses.js';
import { fetchKeyOf } from '../query/instant-queries.js';
import { stripConditionalHeaders, subRequestHead } from '../query/query-request.js';
import { blockKey, copyOf, loadFromTier } from '../store/block-store.js';
import type { ExpiringObjects } from '../store/expiring-objects.js';
import { DEFAULT_VOLATILE_MS } from '../store/volatile-window.js';
import { describingFields } from './describing-fields.js';
import { sendChunks } from './send-response.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

interface RequestedObject extends ClientQuery {
  readonly seriesQuery: ObjectQuery;
  readonly identity: SeriesIdentity;
  readonly key: CacheKey;
  readonly requestedAtMs: number;
  /** The body of the client's request. */
  readonly body: Buffer | undefined;
  /** Why the query is not split, if it is one that would otherwise be passed through. */
  readonly passedFor: string | undefined;
}

interface ObjectResponderOptions extends RecordingServices {
  readonly background: BackgroundFetcher;
  readonly headerMisses: HeaderMisses;
  readonly expiring: ExpiringObjects;
}

/** The size limit for a response that is shared with waiting requests, but may be too large to store. */
const MAX_COLLAPSED_BYTES = 8 * 1024 * 1024;

/** Responds to queries whose responses are shared whole: with concurrent requests, and for a short time after them. */
export class ObjectResponder {
  readonly #options: ObjectResponderOptions;
  /** `since` is the value of `CacheStore.moment` when the fetch began. */
  readonly #fetches = new Map<string, { readonly fetch: CollapsedFetch<Recorded>; readonly since: number }>();
  readonly #sizes = new ResponseSizes();

  constructor(options: ObjectResponderOptions) {
    this.#options = options;
  }

  /** Sends a query whose response is for this client alone. */
  relay(client: ClientQuery, query: ObjectQuery): CacheVerdict {
    client.exchange.tap = new MeasuringTap(client, this.#sizes.chooseCoding(client, query));
    return FETCH;
  }

  sendResponse(
    client: ClientQuery,
    query: ObjectQuery,
    body: Buffer | undefined,
    passedFor?: string,
  ): CacheVerdict {
    const identity = identityOf(client, query.key);
    const refusal = this.#options.refusals.find(identity.key);
    if (refusal !== undefined) return pass(client, passedFor ?? refusal);
    const requested = {
      ...client,
      seriesQuery: query,
      identity,
      key: blockKey(identity.key, 'object'),
      requestedAtMs: this.#options.now(),
      body,
      passedFor,
    };
    // A running fetch may have begun before the client's last write.
    if (client.permit.isReload && passedFor !== undefined) return this.#prepare(requested, () => undefined);
    if (client.permit.isReload) return this.#fetch(requested, false);
    if (this.#respondStored(requested)) return TAKEN;
    const { below } = client.store;
    if (!below || this.#fetches.has(this.#fetchKey(requested))) return this.#fetch(requested, false);
    void this.#searchTier(requested, below);
    return TAKEN;
  }

  /** Looks in the second tier, and lets one of the replicas that share it fetch. */
  async #searchTier(requested: RequestedObject, below: LowerTier): Promise<void> {
    const { exchange, identity, key } = requested;
    const isFound = await loadFromTier(identity, key);
    const isStored = (): boolean => this.#fresh(requested) !== undefined;
    const mustFetch = !exchange.closed && !isStored() && !this.#fetches.has(this.#fetchKey(requested));
    const check = async (): Promise<boolean> =>
      isStored() || ((await loadFromTier(identity, key)) && isStored());
    const end = mustFetch ? await below.claim({ key: key.text, uri: identity.uri }, check) : undefined;
    this.#resume(requested, false, isFound || end === 'found' ? below.name : undefined);
    if (end === undefined || end === 'found') return;
    const fetch = this.#fetches.get(this.#fetchKey(requested))?.fetch;
    if (!fetch) end(false);
    fetch?.await(({ type }) => {
      end(type !== 'lost' && !isStored());
    });
  }

  #fetchKey({ identity, seriesQuery }: RequestedObject): string {
    return fetchKeyOf(identity.key, seriesQuery, this.#options.now());
  }

  #fresh(requested: RequestedObject): StoredObject | undefined {
    const [stored] = requested.store.lookup(requested.key);
    if (!stored) return undefined;
    const { arrivedAtMs } = stored.response;
    if (arrivedAtMs > (requested.seriesQuery.sharedAtMs ?? Infinity)) return undefined;
    if (isInFuture(arrivedAtMs, this.#options.now())) return undefined;
    // The wait for another worker's slow fetch must not make its result too old, or the query would run twice.
    const ageMs = Math.max(0, requested.requestedAtMs - arrivedAtMs);
    return ageMs < lifetimeOf(requested, arrivedAtMs) ? stored : undefined;
  }

  /** After waiting for the second tier or for another worker. */
  #resume(requested: RequestedObject, isAlone: boolean, tier?: string): void {
    if (requested.exchange.closed || this.#respondStored(requested, tier)) return;
    const { exchange } = requested;
    const cannotLead =
      !this.#fetches.has(this.#fetchKey(requested)) && BACKEND_QUOTA.get(exchange)?.isExhausted === true;
    const verdict = cannotLead ? this.#prepare(requested, () => undefined) : this.#fetch(requested, isAlone);
    if (verdict === FETCH) exchange.forward();
  }

  #respondStored(requested: RequestedObject, tier?: string): boolean {
    const { store } = requested;
    const stored = this.#fresh(requested);
    const body = stored && copyOf(store, stored);
    if (!body) return false;
    const { arrivedAtMs } = stored.response;
    const ageMs = this.#options.now() - arrivedAtMs;
    const leftMs = Math.max(0, lifetimeOf(requested, arrivedAtMs) - ageMs);
    const head = new FieldList(storedFields(stored.response));
    head.set('age', String(Math.max(0, Math.floor(ageMs / 1000))));
    requested.plan.responseOperations?.apply(head);
    const detail = tier === undefined ? '' : `; detail=${tier}`;
    describe(requested, head, 'hit', `hit${detail}; ttl=${String(Math.floor(leftMs / 1000))}`);
    const [accepted] = acceptedCodings(requested.exchange.request.fields.get('accept-encoding'));
    return sendChunks(requested, head, [body], { accepted });
  }

  /** Waits for a fetch in progress. Otherwise the client's own request is sent, and its response is recorded as it passes. */
  #fetch(requested: RequestedObject, isAlone: boolean): CacheVerdict {
    const { exchange, identity } = requested;
    const fetchKey = this.#fetchKey(requested);
    const known = this.#fetches.get(fetchKey);
    // A fetch that started before a purge may return purged data.
    if (known && identity.store.hasPurged({ tags: [], ...identity }, known.since))
      return this.#prepare(requested, () => undefined);
    const fetch = known?.fetch ?? this.#create(requested, fetchKey);
    const done = known ? undefined : fetch.begin(exchange, isAlone);
    if (!done) {
      fetch.follow(exchange, (outcome, retry) => {
        if (retry) this.#retry(requested, retry);
        else this.#receive(requested, outcome);
      });
      return TAKEN;
    }
    return this.#prepare(requested, done, fetch);
  }

  /** After another request's fetch has ended with an error. */
  #retry(requested: RequestedObject, retry: Retry): void {
    const { exchange, permit } = requested;
    if (exchange.closed || (!permit.isReload && this.#respondStored(requested))) return;
    const verdict =
      retry === 'alone' ? this.#prepare(requested, () => undefined) : this.#fetch(requested, true);
    if (verdict === FETCH) exchange.forward();
  }

  /** Prepares the client's own request for the backend. */
  #prepare(
    requested: RequestedObject,
    done: (outcome: Recorded) => void,
    demand?: FetchDemand,
  ): CacheVerdict {
    const { exchange, plan, passedFor } = requested;
    stripConditionalHeaders(exchange.request);
    if (passedFor !== undefined) {
      plan.record.recordRefusal(passedFor);
      const bypass = new BypassTap(plan, `bypass; detail=${passedFor}`);
      exchange.tap = this.#tap(requested, done, demand, (head) => bypass.onHead(exchange, head));
      return FETCH;
    }
    this.#options.headerMisses.record(requested, requested.seriesQuery.key, this.#options.now());
    const size = this.#sizes.chooseCoding(requested, requested.seriesQuery);
    const measure = (outcome: Recorded): void => {
      if (outcome.type === 'too-large' || outcome.type === 'refused') size.onSize(Infinity);
      else if (outcome.type === 'response' && outcome.response.status === 200)
        size.onSize(outcome.response.body.length);
      done(outcome);
    };
    exchange.tap = this.#tap(requested, measure, demand, ({ status, fields }, refusal) => {
      size.onHead(exchange);
      plan.responseOperations?.apply(fields);
      const result = status === 200 ? 'kmiss' : 'proxy-error';
      const detail = refusal === undefined ? '' : `; detail=${refusal}`;
      describe(requested, fields, result, `fwd=uri-miss; fwd-status=${String(status)}${detail}`);
    });
    return FETCH;
  }

  #create(requested: RequestedObject, fetchKey: string): CollapsedFetch<Recorded> {
    const { exchange, body, identity } = requested;
    const head = subRequestHead(exchange, { path: exchange.request.path, body }, true);
    const handover = new Handover(this.#options, requested, fetchKey);
    const fetch = new CollapsedFetch<Recorded>(this.#options, {
      fetchKey,
      start: (like, done, demand) => {
        this.#options.background.fetch(
          like,
          PlainRequestHead.of(head),
          this.#tap(requested, done, demand),
          body,
        );
      },
      isFailure,
      isError,
      toWorkers: (outcome) =>
        outcome.type === 'failed' ? failureForWorkers(outcome) : CLAIM_ENDS[outcome.type],
      fromWorker,
      give: (outcome) => {
        const isStoredForAll =
          requested.seriesQuery.sharedAtMs === undefined && this.#fresh(requested) !== undefined;
        if (outcome.type === 'response' && !isStoredForAll) handover.give(outcome.response);
      },
      take: () => {
        const response = handover.take()?.response;
        return response && { type: 'response', response };
      },
      onEnd: () => this.#fetches.delete(fetchKey),
    });
    this.#fetches.set(fetchKey, { fetch, since: identity.store.moment });
    return fetch;
  }

  #receive(requested: RequestedObject, outcome: Recorded): void {
    const { exchange } = requested;
    if (exchange.closed) return;
    if (outcome.type === 'response') relayResponse(requested, outcome.response, 'proxy-hit');
    else if (outcome.type === 'failed')
      refuseAfter(exchange, outcome, 'the backend did not respond to a collapsed request');
    else if (outcome.type === 'too-large' || outcome.type === 'refused')
      forwardUncached(requested, requested.passedFor ?? outcome.reason);
    else this.#resume(requested, true);
  }

  #tap(
    requested: RequestedObject,
    done: (outcome: Recorded) => void,
    demand: FetchDemand | undefined,
    onHead?: RecordingOptions['onHead'],
  ): RecordingTap {
    const { store, identity, seriesQuery, passedFor, plan } = requested;
    const since = store.moment;
    return new RecordingTap({
      maxBytes: Math.max(store.maxObjectBytes, passedFor === undefined ? 0 : MAX_COLLAPSED_BYTES),
      client: requested,
      key: identity.key,
      services: this.#options,
      onHead,
      demand,
      done: (recorded) => {
        const response = recorded.type === 'response' ? recorded.response : undefined;
        if (passedFor !== undefined && recorded.type === 'too-large')
          this.#options.refusals.add(identity.key, 'size', plan.policy);
        if (response?.status === 200 && seriesQuery.isWhole(response.body))
          this.#keep(requested, response, since);
        done(recorded);
      },
    });
  }

  #keep(requested: RequestedObject, response: BackendResponse, since: number): void {
    const { fields, body } = response;
    const { store, key, identity, plan, seriesQuery, requestedAtMs } = requested;
    const writer = store.begin(key, { length: body.length, since });
    if (!writer?.write(body)) return;
    const nowMs = this.#options.now();
    // `maxStaleness` limits the age of the data, which includes the duration of the query.
    const arrivedAtMs = plan.policy.maxStalenessMs
      ? Math.min(requestedAtMs, seriesQuery.sharedAtMs ?? Infinity)
      : nowMs;
    const lifetimeMs = lifetimeOf(requested, arrivedAtMs);
    const description = describeStored(identity, {
      length: body.length,
      arrivedAtMs,
      dateMs: nowMs,
      terms: resultTerms(response, lifetimeMs),
      query: seriesQuery.text,
      fields: ['content-type', fields.get('content-type') ?? 'application/json', ...describingFields(fields)],
    });
    const stored = writer.commit(description);
    if (!stored) return;
    plan.record.recordStored();
    this.#options.expiring.add(store, stored, lifetimeMs);
  }
}

/** A response that was fetched after its data had become final lasts as long as stored points. */
function lifetimeOf(requested: RequestedObject, arrivedAtMs: number): number {
  const { seriesQuery: query, identity, plan } = requested;
  const { volatileMs = DEFAULT_VOLATILE_MS, maxTtlMs = Infinity } = plan.policy;
  const finalAtMs = (query.settledAtMs ?? Infinity) + volatileMs;
  const finalMs = Math.min(
    identity.ttlMs,
    recentLifetimeMs(plan, arrivedAtMs - (query.settledAtMs ?? 0)) ?? Infinity,
  );
  return Math.min(
    arrivedAtMs >= finalAtMs ? finalMs : volatileLifetimeOf(requested),
    maxTtlMs,
    accessLifetimeMs(requested),
  );
}

function volatileLifetimeOf({
  seriesQuery: { ttlMs, sharedAtMs },
  plan,
  passedFor,
}: RequestedObject): number {
  const { defaultTtlMs = ttlMs, maxStalenessMs = 0 } = plan.policy;
  const ownMs = passedFor === undefined && sharedAtMs === undefined ? defaultTtlMs : ttlMs;
  return maxStalenessMs > 0 ? Math.min(ownMs, maxStalenessMs) : ownMs;
}

const CLAIM_ENDS = {
  response: STORED,
  'too-large': ALONE,
  refused: ALONE,
  lost: FAILED,
} as const;

function describe(
  { exchange, plan, identity }: RequestedObject,
  fields: Fields,
  status: ResultStatus,
  cacheStatus: string,
): void {
  fields.remove('x-trickster-result');
  addResult(exchange, fields, { status, cacheStatus }, { plan, key: cacheKeyOf(identity.key) });
}
