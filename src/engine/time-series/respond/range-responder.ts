import { type RecordingServices, refuseAfter } from '../fetch/recording-tap.js';
import { type Counters, STEPS_FETCHED, STEPS_STORED } from '../../../shared/telemetry/engine-counters.js';
import { hashText } from '../../../shared/util/hash.js';
import type { SeriesFindings } from '../../cache/admin/series-findings.js';
import { applyPolicy } from '../../cache/semantics/received-fields.js';
import type { LowerTier } from '../../cache/tiers/lower-tier.js';
import {
  type BackgroundFetcher,
  type CacheVerdict,
  FETCH,
  TAKEN,
} from '../../pipeline/exchange/caching/response-cache.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { SelfCheck } from '../check/self-check.js';
import type { FlightOutcome } from '../fetch/series-flights.js';
import type { RecentRefusals } from '../fetch/recent-refusals.js';
import { relayResponse } from '../fetch/relay-response.js';
import { type RequestedRangeQuery, SeriesFetcher } from '../fetch/series-fetcher.js';
import type { RangeQuery, WholeQuery } from '../provider.js';
import { acceptedCodings, type Coding } from '../query/accepted-codings.js';
import { addOwnCookies, type ClientQuery, forwardUncached, identityOf } from '../query/client-query.js';
import { ConfirmedAccess } from '../query/confirmed-access.js';
import type { HeaderMisses } from '../query/header-misses.js';
import type { KnownQuery } from '../query/known-queries.js';
import { stripConditionalHeaders } from '../query/query-request.js';
import { UncacheableQueries } from '../query/uncacheable-queries.js';
import {
  DERIVATIVE_TYPE,
  FILL_EMPTY_COLUMN,
  METRICSQL,
  OVERLAP_DIFFERS,
  type SeriesFrame,
  TOO_MANY_ROWS,
  UncacheableResponse,
} from '../series.js';
import { commonSteps, lengthOf, missingRanges, type StepRange } from '../step-grid.js';
import { BlockStore } from '../store/block-store.js';
import type { ExpiringObjects } from '../store/expiring-objects.js';
import { mergeSeries } from '../store/merge-series.js';
import { RecentResponses } from '../store/recent-responses.js';
import { frameOf } from '../store/series-part.js';
import { StaleEntry } from '../store/stale-entry.js';
import { type Stamp, StoredSeries } from '../store/stored-series.js';
import { isUnsettled, settledBefore, storableSteps } from '../store/volatile-window.js';
import { type RangeOutcome, type RangeReport, RangeResponse, type RangeServices } from './range-response.js';
import { addRangeResult, addRelayedResult, statusOf } from './range-result.js';
import { sendBody, sendChunks, type SentBody } from './send-response.js';
import { TurnBudget } from './turn-budget.js';
import { QUERY_HASH } from '../../pipeline/exchange/backend/upstream.js';

/** The report for a response that was stored as a whole. */
const HIT: RangeReport = { fetched: [], failed: [], held: 1, wasShared: false };

const PARTIAL = 'trickster-gateway: the backend is unavailable; this response contains only cached data';

/** A range query that a client is waiting for. */
interface RequestedRange extends RequestedRangeQuery {
  readonly known: KnownQuery;
  /** The coding that the client accepts. */
  readonly accepted: Coding | undefined;
  readonly servePartial: boolean;
  /** Set if the policy has `maxStaleness`. */
  readonly stale: StaleEntry | undefined;
  /** The response may be compared with the backend's own. */
  readonly isDrawn: boolean;
  /** The second tier that some steps came from. */
  readonly tier?: string | undefined;
}

type RepeatedRange = Pick<
  RequestedRange,
  'known' | 'seriesQuery' | 'identity' | 'accepted' | 'requestedAtMs' | 'stale' | 'isDrawn'
>;

interface RangeResponderOptions extends RecordingServices {
  readonly background: BackgroundFetcher;
  readonly counters: Counters;
  readonly headerMisses: HeaderMisses;
  readonly findings: SeriesFindings;
  readonly expiring: ExpiringObjects;
}

type SeriesOutcome = Extract<RangeOutcome, { type: 'response' }>;
type OtherOutcome = Exclude<RangeOutcome, SeriesOutcome>;

const CHANGING_SERIES = 'changing-series';
/** The stored parts no longer fit together, so the whole window is fetched and stored again. */
const REPAIRABLE = new Set([CHANGING_SERIES, OVERLAP_DIFFERS]);

export class RangeResponder {
  readonly #services: RangeServices;
  readonly #recent = new RecentResponses();
  readonly #uncacheable = new UncacheableQueries();
  readonly #now: () => number;
  readonly #counters: Counters;
  readonly #refusals: RecentRefusals;
  readonly #headerMisses: HeaderMisses;
  readonly #expiring: ExpiringObjects;

  constructor(options: RangeResponderOptions) {
    const { now, counters } = options;
    this.#counters = counters;
    this.#expiring = options.expiring;
    this.#refusals = options.refusals;
    this.#headerMisses = options.headerMisses;
    const stored = new StoredSeries(new BlockStore(now));
    this.#now = now;
    const shared = { stored, selfCheck: new SelfCheck(options.findings), access: new ConfirmedAccess() };
    this.#services = {
      ...shared,
      fetcher: new SeriesFetcher({ ...options, ...shared }),
      turns: new TurnBudget(now),
    };
  }

  /** Returns why a query is not split at present, or undefined if it is. */
  reasonToPass(client: ClientQuery, known: KnownQuery, seriesQuery: RangeQuery): string | undefined {
    const requestedAtMs = this.#now();
    const { plan } = client;
    if (isUnsettled(seriesQuery, settledBefore(seriesQuery, plan.policy, requestedAtMs)))
      return 'at-modifier';
    const identity = (known.identity ??= identityOf(client, seriesQuery.key));
    if (this.#services.selfCheck.keepsDiffering({ plan, seriesQuery, identity, requestedAtMs }))
      return 'keeps-differing';
    return (
      this.#uncacheable.find(identity.key, seriesQuery.steps, requestedAtMs) ??
      this.#refusals.find(identity.key)
    );
  }

  /** @param whole the request as a whole, if its response may be repeated for `maxStaleness`. */
  sendResponse(client: ClientQuery, known: KnownQuery, query: RangeQuery, whole?: WholeQuery): CacheVerdict {
    const requestedAtMs = this.#now();
    const { policy } = client.plan;
    const settledMs = settledBefore(query, policy, requestedAtMs);
    const identity = (known.identity ??= identityOf(client, query.key));
    // The text of a query can contain its window, which the key leaves out.
    QUERY_HASH.set(client.exchange, hashText(query.key));
    const isDrawn = this.#services.selfCheck.draws({
      plan: client.plan,
      seriesQuery: query,
      identity,
      requestedAtMs,
    });
    const [accepted] = acceptedCodings(client.exchange.request.fields.get('accept-encoding'));
    const stale = whole && new StaleEntry(client, { identity, query: whole, accepted }, this.#expiring);
    const range = { known, seriesQuery: query, identity, accepted, requestedAtMs, isDrawn, stale };
    if (!client.permit.isReload && this.#repeat(client, range)) return TAKEN;
    const requested = {
      ...client,
      ...range,
      storable: storableSteps(query, policy, { requestedAtMs, settledMs }),
      servePartial: policy.servePartial === true && query.warn !== undefined,
    };
    return client.store.below && !client.permit.isReload
      ? this.#loadFirst(requested)
      : this.#request(requested);
  }

  #loadFirst(requested: RequestedRange): CacheVerdict {
    const loadingFromTier = loadMissing(this.#services, requested);
    if (!loadingFromTier) return this.#request(requested);
    void loadingFromTier.then((isFound) => this.#requestOnce(requested, isFound));
    return TAKEN;
  }

  /** Lets one of the replicas that share the second tier fetch the steps that are still missing. */
  async #requestOnce(requested: RequestedRange, isFound: boolean): Promise<void> {
    const { exchange, store, identity } = requested;
    const [first] = store.below?.isShared === true ? missingSteps(this.#services, requested) : [];
    const end = first && (await claimSteps(this.#services, requested, first));
    const tier = isFound || end === 'found' ? store.below?.name : undefined;
    if (!exchange.closed && this.#request({ ...requested, tier }) === FETCH) exchange.forward();
    if (!first || typeof end !== 'function') return;
    // The other replicas wait for the backend, never for this client.
    const outcomes = await this.#services.fetcher.flights.outcomesOf(identity, first);
    end(outcomes.some(({ type }) => type !== 'part' && type !== 'lost'));
  }

  #request(requested: RequestedRange): CacheVerdict {
    const { exchange, identity, requestedAtMs, known, seriesQuery } = requested;
    const isAgain = known.times > 1 && !requested.permit.isReload;
    const stamp = isAgain ? this.#services.stored.stampOf(identity, seriesQuery.steps) : undefined;
    const finish = (outcome: RangeOutcome, repaired?: string): void => {
      const other = outcome.type === 'response' ? this.#respond(requested, outcome, stamp) : outcome;
      // An overlap that differs again right after its repair would double the queries of every refresh.
      if (!other && repaired === OVERLAP_DIFFERS)
        this.#uncacheable.add(identity.key, seriesQuery.steps, repaired, requestedAtMs);
      else if (!other) this.#uncacheable.remove(identity.key, seriesQuery.steps);
      else if (other.type === 'whole' && repaired === undefined && REPAIRABLE.has(other.reason))
        responseFor(other.reason).fetch();
      else this.#giveUp(requested, other);
    };
    const responseFor = (repaired?: string): RangeResponse =>
      new RangeResponse(this.#services, requested, (outcome) => {
        if (!exchange.closed) finish(outcome, repaired);
        else if (outcome.type !== 'response') this.#giveUp(requested, outcome);
      });
    const response = responseFor();
    return !requested.permit.isReload && response.begin() ? TAKEN : this.#fetchAll(requested, response);
  }

  #giveUp(requested: RequestedRange, outcome: OtherOutcome): void {
    const { identity, seriesQuery, requestedAtMs } = requested;
    if (outcome.type === 'whole' && outcome.isLasting)
      this.#uncacheable.add(identity.key, seriesQuery.steps, outcome.reason, requestedAtMs);
    if (!requested.exchange.closed) respondOtherwise(requested, outcome);
  }

  /** Called when no part of the window is stored. */
  #fetchAll(requested: RequestedRange, response: RangeResponse): CacheVerdict {
    this.#headerMisses.record(requested, requested.seriesQuery.key, requested.requestedAtMs);
    if (requested.seriesQuery.isRewritten === true) {
      response.fetch();
      return TAKEN;
    }
    stripConditionalHeaders(requested.exchange.request);
    const flight = this.#services.fetcher.relay(
      requested,
      (head, refusal) => {
        describeRelayed(requested, head, refusal);
      },
      (outcome) => {
        this.#onRelayed(requested, outcome);
        if (outcome.type === 'part') keepRelayed(requested, outcome);
      },
    );
    if (!flight) {
      this.#count({ held: 0, fetched: [requested.seriesQuery.steps] });
      return FETCH;
    }
    response.await(flight);
    return TAKEN;
  }

  #onRelayed({ plan, identity, seriesQuery, requestedAtMs }: RequestedRange, outcome: FlightOutcome): void {
    if (outcome.type === 'part') plan.queries.accelerated += 1;
    else if (outcome.type !== 'lost')
      plan.queries.recordPassed('reason' in outcome ? outcome.reason : 'no-response');
    if (outcome.type === 'uncacheable' && [METRICSQL, TOO_MANY_ROWS].includes(outcome.reason))
      this.#uncacheable.add(identity.key, seriesQuery.steps, outcome.reason, requestedAtMs);
  }

  #count({ held, fetched }: Pick<RangeReport, 'held' | 'fetched'>): void {
    const counters = this.#counters;
    counters[STEPS_STORED] = (counters[STEPS_STORED] ?? 0) + held;
    for (const range of fetched) counters[STEPS_FETCHED] = (counters[STEPS_FETCHED] ?? 0) + lengthOf(range);
  }

  /** Repeats the previous response if it is still valid. */
  #repeat(client: ClientQuery, range: RepeatedRange): boolean {
    const { known, seriesQuery: query, identity, accepted, requestedAtMs, isDrawn, stale } = range;
    const mayBeRecent =
      known.times > 1 && !isDrawn && this.#services.access.isConfirmed(client, identity, requestedAtMs);
    const recent = mayBeRecent ? this.#recent.find(known, identity, accepted, requestedAtMs) : undefined;
    const previous = recent ?? stale?.find(requestedAtMs);
    if (!previous) return false;
    const { body, fields: backendFields } = previous;
    const fields = fieldsOf(client, { seriesQuery: query, identity, backendFields }, HIT);
    // A relayed response was stored decoded.
    const isSent =
      body.coding === accepted
        ? sendBody(client, { status: 200, fields }, body)
        : sendChunks(client, fields, [body.bytes], { accepted });
    if (!isSent) return false;
    this.#count({ held: lengthOf(query.steps), fetched: [] });
    client.plan.queries.accelerated += 1;
    return true;
  }

  /** Returns an outcome instead of responding if the parts do not determine the whole response. */
  #respond(
    requested: RequestedRange,
    { parts, report, oldestFetch }: SeriesOutcome,
    stamp: Stamp | undefined,
  ): OtherOutcome | undefined {
    const { seriesQuery: query, accepted, known, identity, storable, tier } = requested;
    // While this response waited for its turn, an identical one may have been written.
    if (stamp && statusOf(report) === 'hit' && this.#repeat(requested, requested)) return undefined;
    const written = writeParts(query, parts, report.failed.length > 0);
    if (typeof written === 'string') return { type: 'whole', reason: written, isLasting: true };
    const backendFields = written.frame.fields ?? [];
    const endsMs = parts.map(
      ({ fetchedAtMs, lifetimeMs = Infinity }) => fetchedAtMs + Math.min(lifetimeMs, identity.ttlMs),
    );
    if (requested.isDrawn && report.held > 0 && report.failed.length === 0) this.#sample(requested, parts);
    const onBody =
      stamp && statusOf(report) === 'hit'
        ? (body: SentBody): void => {
            const made = { accepted, body, bestBeforeMs: Math.min(...endsMs), fields: backendFields };
            this.#recent.keep(known, stamp, { ...made, madeAtMs: this.#now() });
          }
        : staleKeeper(requested, { report, oldestFetch }, backendFields);
    const fields = fieldsOf(
      requested,
      { seriesQuery: query, identity, backendFields, storable },
      { ...report, tier },
    );
    if (sendChunks(requested, fields, written.chunks, { accepted, onBody })) {
      this.#count(report);
      requested.plan.queries.accelerated += 1;
    } else respondOtherwise(requested, { type: 'whole', reason: 'memory-budget', isLasting: false });
    return undefined;
  }

  #sample(requested: RequestedRange, parts: SeriesOutcome['parts']): void {
    const { selfCheck, fetcher } = this.#services;
    selfCheck.sample(requested, parts, (done) => {
      fetcher.fetchBehind(requested, done);
    });
  }
}

function staleKeeper(
  { stale }: RequestedRange,
  { report, oldestFetch }: Pick<SeriesOutcome, 'report' | 'oldestFetch'>,
  fields: readonly string[],
): ((body: SentBody) => void) | undefined {
  if (!stale || !oldestFetch || report.failed.length > 0) return undefined;
  return (body) => {
    stale.keep({ body, fields }, oldestFetch);
  };
}

function keepRelayed(
  { stale }: RequestedRange,
  { part, result }: Extract<FlightOutcome, { type: 'part' }>,
): void {
  stale?.keep(
    { body: { bytes: result.body, coding: undefined }, fields: part.frame.fields ?? [] },
    { startMs: part.fetchedAtMs, result },
  );
}

/** Returns the reason instead if the parts do not fit together, or the provider fails on them. */
function writeParts(
  query: RangeQuery,
  parts: SeriesOutcome['parts'],
  isPartial: boolean,
): { readonly frame: SeriesFrame; readonly chunks: readonly Buffer[] } | string {
  try {
    const whole = frameOf(parts, query);
    const frame = isPartial ? (query.warn?.(whole, PARTIAL) ?? whole) : whole;
    const chunks = query.write(
      frame,
      mergeSeries(
        parts.map(({ series }) => series),
        query,
      ),
    );
    return chunks ? { frame, chunks } : CHANGING_SERIES;
  } catch (error) {
    return error instanceof UncacheableResponse &&
      [FILL_EMPTY_COLUMN, DERIVATIVE_TYPE, TOO_MANY_ROWS].includes(error.message)
      ? error.message
      : CHANGING_SERIES;
  }
}

interface ServedRange
  extends Pick<RequestedRange, 'seriesQuery' | 'identity'>, Partial<Pick<RequestedRange, 'storable'>> {
  /** The headers that the backend sent with the series. */
  readonly backendFields: readonly string[];
}

function fieldsOf(
  client: ClientQuery,
  { backendFields, ...hasResponse }: ServedRange,
  report: RangeReport,
): FieldList {
  const { exchange, plan } = client;
  exchange.cacheResult = statusOf(report);
  const { contentType = 'application/json' } = hasResponse.seriesQuery;
  const fields = new FieldList(['content-type', contentType, ...backendFields]);
  addOwnCookies(client, fields);
  plan.responseOperations?.apply(fields);
  addRangeResult(plan, fields, report, hasResponse);
  return fields;
}

function respondOtherwise(requested: RequestedRange, outcome: OtherOutcome): void {
  const { exchange, plan } = requested;
  if (outcome.type === 'failed') {
    plan.queries.recordPassed('no-response');
    refuseAfter(exchange, outcome, 'the backend did not return the uncached part of the window');
  } else if (outcome.type === 'words') {
    plan.queries.recordPassed(outcome.reason);
    relayResponse(requested, outcome.response);
  } else {
    plan.queries.recordPassed(outcome.reason);
    forwardUncached(requested, outcome.reason);
  }
}

/** The response of the backend to the client's own request, while it is recorded. */
function describeRelayed(
  { exchange, plan, seriesQuery: query, identity, storable }: RequestedRange,
  head: ResponseHead,
  refusal: string | undefined,
): void {
  applyPolicy(plan, head.fields);
  if (head.status !== 200) {
    exchange.cacheResult = addRelayedResult(plan, head.fields, head.status);
    return;
  }
  const report = { fetched: [query.steps], failed: [], held: 0, wasShared: false };
  exchange.cacheResult = statusOf(report);
  addRangeResult(plan, head.fields, report, { seriesQuery: query, identity, storable, refusal });
}

/** A refresh fetches the newest steps anyway. Fetching this many more costs less than reading their block from Redis. */
const FEW_STEPS = 4;

/** Looks in the second tier for the steps that memory lacks. Returns undefined if there is nothing to look for. */
function loadMissing(services: RangeServices, requested: RequestedRangeQuery): Promise<boolean> | undefined {
  const { identity, seriesQuery: query } = requested;
  const missing = missingSteps(services, requested);
  return missing.length > 0
    ? services.stored.loadFromTier(identity, query, missing).catch(() => false)
    : undefined;
}

function claimSteps(
  services: RangeServices,
  requested: RequestedRangeQuery,
  { from, to }: StepRange,
): ReturnType<LowerTier['claim']> {
  const { store, key, uri } = requested.identity;
  return store.below?.claim({ key: `${key}:${String(from)}-${String(to)}`, uri }, async () => {
    await loadMissing(services, requested);
    return missingSteps(services, requested).length === 0;
  });
}

/** The storable steps that are neither in memory nor being fetched by this thread. */
function missingSteps(
  { stored, fetcher, selfCheck }: RangeServices,
  requested: RequestedRangeQuery,
): ReturnType<typeof missingRanges> {
  const { identity, seriesQuery: query, storable } = requested;
  const steps = commonSteps(query.steps, {
    ...storable,
    to: Math.min(storable.to, selfCheck.lastArrived(requested)),
  });
  if (!steps) return [];
  const flights = fetcher.flights.find(identity);
  return missingRanges(steps, stored.held(identity, query, steps)).filter((range) => {
    const isRefresh =
      range.from > steps.from &&
      range.to === steps.to &&
      steps.to < query.steps.to &&
      lengthOf(range) <= FEW_STEPS;
    return !isRefresh && !flights.some(({ from, to }) => from <= range.from && to >= range.to);
  });
}
