import { type Counters, STEPS_FETCHED, STEPS_STORED } from '../../../telemetry/engine-counters.js';
import type { FlightTable } from '../../cache/flights/flight-table.js';
import { applyPolicy } from '../../cache/semantics/received-fields.js';
import { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import {
  type BackgroundFetcher,
  type CacheVerdict,
  FETCH,
  TAKEN,
} from '../../exchange/contracts/response-cache.js';
import { acceptedCodings, type Coding } from '../query/accepted-codings.js';
import { BlockStore } from '../store/block-store.js';
import { type ClientQuery, identityOf, pass } from '../query/client-query.js';
import { relayResponse } from '../fetch/relay-response.js';
import type { KnownQuery } from '../query/known-queries.js';
import { mergeSeries } from '../store/merge-series.js';
import type { RangeQuery } from '../provider.js';
import { askPlainly } from '../query/query-request.js';
import { RangeResponse, type RangeOutcome, type RangeReport, type RangeServices } from './range-response.js';
import { addRangeResult, addWordsResult, statusOf } from './range-result.js';
import { RecentResponses } from '../store/recent-responses.js';
import { sendBody, sendChunks, type SentBody } from './send-response.js';
import { type RequestedRangeQuery, SeriesFetcher } from '../fetch/series-fetcher.js';
import { frameOf } from '../store/series-part.js';
import { lengthOf } from '../step-grid.js';
import { StoredSeries, type Stamp } from '../store/stored-series.js';
import { UncacheableQueries } from '../query/uncacheable-queries.js';
import { isUnsettled, settledBefore, storableSteps } from '../store/volatile-window.js';

/** Of a response that was stored as a whole. */
const HIT: RangeReport = { fetched: [], failed: [], held: 1, wasShared: false };

const PARTIAL = 'trickster-gateway: the backend is unavailable; this response contains only cached data';

/** A range query that somebody waits for. */
interface RequestedRange extends ClientQuery, RequestedRangeQuery {
  readonly known: KnownQuery;
  /** What the client takes. */
  readonly accepted: Coding | undefined;
  readonly servePartial: boolean;
}

type RepeatedRange = Pick<RequestedRange, 'known' | 'seriesQuery' | 'identity' | 'accepted' | 'askedAtMs'>;

interface RangeResponderOptions {
  readonly background: BackgroundFetcher;
  readonly sharedTable: FlightTable;
  readonly now: () => number;
  readonly counters: Counters;
}

type SeriesOutcome = Extract<RangeOutcome, { type: 'response' }>;

/** Answers range queries. */
export class RangeResponder {
  readonly #services: RangeServices;
  readonly #recent = new RecentResponses();
  readonly #unfit = new UncacheableQueries();
  readonly #now: () => number;
  readonly #counters: Counters;

  constructor({ background, sharedTable, now, counters }: RangeResponderOptions) {
    this.#counters = counters;
    const stored = new StoredSeries(new BlockStore(now));
    this.#now = now;
    this.#services = { stored, fetcher: new SeriesFetcher({ stored, background, sharedTable }) };
  }

  sendResponse(client: ClientQuery, known: KnownQuery, query: RangeQuery): CacheVerdict {
    const askedAtMs = this.#now();
    const { policy } = client.plan;
    const settledMs = settledBefore(query, policy, askedAtMs);
    if (isUnsettled(query, settledMs)) return pass(client, 'at-modifier');
    const identity = (known.identity ??= identityOf(client, query.key));
    const unfit = this.#unfit.find(identity.key, askedAtMs);
    if (unfit !== undefined) return pass(client, unfit);
    const [accepted] = acceptedCodings(client.exchange.request.fields.get('accept-encoding'));
    const isAgain = known.times > 1 && !client.isReload;
    if (isAgain && this.#repeat(client, { known, seriesQuery: query, identity, accepted, askedAtMs }))
      return TAKEN;
    const asked = {
      ...client,
      known,
      seriesQuery: query,
      identity,
      accepted,
      askedAtMs,
      storable: storableSteps(query, policy, { askedAtMs, settledMs }),
      servePartial: policy.servePartial === true && query.warn !== undefined,
    };
    return this.#ask(asked, isAgain ? this.#services.stored.stampOf(identity, query.steps) : undefined);
  }

  #ask(asked: RequestedRange, stamp: Stamp | undefined): CacheVerdict {
    const { exchange, identity, askedAtMs } = asked;
    const respond = (outcome: RangeOutcome): boolean => {
      if (outcome.type === 'response') this.#unfit.remove(identity.key);
      if (outcome.type === 'whole' && outcome.isLasting)
        this.#unfit.add(identity.key, outcome.reason, askedAtMs);
      if (exchange.closed) return true;
      if (outcome.type === 'response') return this.#respond(asked, outcome, stamp);
      respondOtherwise(asked, outcome);
      return true;
    };
    const response = new RangeResponse(this.#services, asked, (outcome) => {
      if (respond(outcome)) return;
      // What is stored does not fit together any more: all of it is fetched, and stored anew.
      new RangeResponse(this.#services, asked, (whole) => {
        if (!respond(whole))
          respondOtherwise(asked, { type: 'whole', reason: 'changing-series', isLasting: false });
      }).fetch();
    });
    return !asked.isReload && response.begin() ? TAKEN : this.#askForAll(asked, response);
  }

  /** Nothing of it is known. */
  #askForAll(asked: RequestedRange, response: RangeResponse): CacheVerdict {
    if (asked.seriesQuery.isRewritten === true) {
      response.fetch();
      return TAKEN;
    }
    askPlainly(asked.exchange.request);
    const flight = this.#services.fetcher.relay(asked, (_exchange, head) => {
      describeRelayed(asked, head);
    });
    if (!flight) {
      this.#count({ held: 0, fetched: [asked.seriesQuery.steps] });
      return FETCH;
    }
    response.await(flight);
    return TAKEN;
  }

  #count({ held, fetched }: Pick<RangeReport, 'held' | 'fetched'>): void {
    const counters = this.#counters;
    counters[STEPS_STORED] = (counters[STEPS_STORED] ?? 0) + held;
    for (const range of fetched) counters[STEPS_FETCHED] = (counters[STEPS_FETCHED] ?? 0) + lengthOf(range);
  }

  /** Gives the response that was given before, when it still holds. */
  #repeat(
    client: ClientQuery,
    { known, seriesQuery: query, identity, accepted, askedAtMs }: RepeatedRange,
  ): boolean {
    const recent = this.#recent.find(known, identity, accepted, askedAtMs);
    if (!recent) return false;
    this.#count({ held: lengthOf(query.steps), fetched: [] });
    const fields = fieldsOf(client, { seriesQuery: query, identity, said: recent.fields }, HIT);
    sendBody(client.exchange, { status: 200, fields }, recent.body);
    return true;
  }

  /** False when the parts do not say what the whole is. */
  #respond(asked: RequestedRange, { parts, report }: SeriesOutcome, stamp: Stamp | undefined): boolean {
    const { exchange, seriesQuery: query, accepted, known, identity, storable } = asked;
    const whole = frameOf(parts, query);
    const frame = report.failed.length > 0 ? (query.warn?.(whole, PARTIAL) ?? whole) : whole;
    const series = mergeSeries(
      parts.map((part) => part.series),
      query,
    );
    const chunks = query.write(frame, series);
    if (!chunks) return false;
    this.#count(report);
    const said = whole.fields ?? [];
    const keep = (body: SentBody, made: Stamp): void => {
      const bestBeforeMs = Math.min(...parts.map(({ fetchedAtMs }) => fetchedAtMs)) + identity.ttlMs;
      this.#recent.keep(known, made, { accepted, body, bestBeforeMs, fields: said });
    };
    sendChunks(exchange, fieldsOf(asked, { seriesQuery: query, identity, said, storable }, report), chunks, {
      accepted,
      onBody:
        stamp && statusOf(report) === 'hit'
          ? (body) => {
              keep(body, stamp);
            }
          : undefined,
    });
    return true;
  }
}

interface ServedRange
  extends Pick<RequestedRange, 'seriesQuery' | 'identity'>, Partial<Pick<RequestedRange, 'storable'>> {
  /** Fields that the backend said with the series. */
  readonly said: readonly string[];
}

function fieldsOf(
  { exchange, plan }: ClientQuery,
  { said, ...hasResponse }: ServedRange,
  report: RangeReport,
): FieldList {
  exchange.cacheResult = statusOf(report);
  const { contentType = 'application/json' } = hasResponse.seriesQuery;
  const fields = new FieldList(['content-type', contentType, ...said]);
  plan.responseOperations?.apply(fields);
  addRangeResult(plan, fields, report, hasResponse);
  return fields;
}

function respondOtherwise(asked: RequestedRange, outcome: Exclude<RangeOutcome, SeriesOutcome>): void {
  const { exchange } = asked;
  if (outcome.type === 'failed') {
    exchange.refuse(outcome.status, 'the backend did not return the uncached part of the window');
  } else if (outcome.type === 'words') {
    relayResponse(asked, outcome.response);
  } else {
    pass(asked, outcome.reason);
    exchange.forward();
  }
}

/** The response of the backend to the client's own request, while it is recorded. */
function describeRelayed(
  { exchange, plan, seriesQuery: query, identity, storable }: RequestedRange,
  head: ResponseHead,
): void {
  applyPolicy(plan, head.fields);
  if (head.status !== 200) {
    exchange.cacheResult = addWordsResult(plan, head.fields, head.status);
    return;
  }
  const report = { fetched: [query.steps], failed: [], held: 0, wasShared: false };
  exchange.cacheResult = statusOf(report);
  addRangeResult(plan, head.fields, report, { seriesQuery: query, identity, storable });
}
