import { type Counters, STEPS_FETCHED, STEPS_STORED } from '../../../telemetry/engine-counters.js';
import type { FlightBoard } from '../../cache/flights/flight-board.js';
import { applyPolicy } from '../../cache/semantics/received-fields.js';
import { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import { type BackgroundFetcher, type CacheVerdict, FETCH, TAKEN } from '../../exchange/contracts/response-cache.js';
import { acceptedCodings, type Coding } from '../query/accepted-codings.js';
import { BlockStore } from '../store/block-store.js';
import { type ClientQuery, identityOf, pass } from '../query/client-query.js';
import { handOn } from '../fetch/hand-on.js';
import type { KnownQuery } from '../query/known-queries.js';
import { mergeSeries } from '../store/merge-series.js';
import type { RangeQuestion } from '../provider.js';
import { askPlainly } from '../query/query-request.js';
import { RangeAnswer, type RangeOutcome, type RangeReport, type RangeServices } from './range-answer.js';
import { addRangeResult, addWordsResult, statusOf } from './range-result.js';
import { RecentAnswers } from '../store/recent-answers.js';
import { sendBody, sendPieces, type SentBody } from './send-answer.js';
import { type AskedQuestion, SeriesFetcher } from '../fetch/series-fetcher.js';
import { frameOf } from '../store/series-part.js';
import { lengthOf } from '../step-grid.js';
import { StoredSeries, type Stamp } from '../store/stored-series.js';
import { UnfitQuestions } from '../query/unfit-questions.js';
import { isUnsettled, settledBefore, storableSteps } from '../store/volatile-window.js';

/** Of an answer that was stored as a whole. */
const HIT: RangeReport = { fetched: [], failed: [], held: 1, wasShared: false };

const PARTIAL = 'trickster-gateway: the backend gives no answer, this is what was stored';

/** A range query that somebody waits for. */
interface AskedRange extends ClientQuery, AskedQuestion {
  readonly known: KnownQuery;
  /** What the client takes. */
  readonly accepted: Coding | undefined;
  readonly servePartial: boolean;
}

type RepeatedRange = Pick<AskedRange, 'known' | 'question' | 'identity' | 'accepted' | 'askedAtMs'>;

interface RangeResponderOptions {
  readonly background: BackgroundFetcher;
  readonly board: FlightBoard;
  readonly now: () => number;
  readonly counters: Counters;
}

type SeriesOutcome = Extract<RangeOutcome, { type: 'answer' }>;

/** Answers range queries. */
export class RangeResponder {
  readonly #services: RangeServices;
  readonly #recent = new RecentAnswers();
  readonly #unfit = new UnfitQuestions();
  readonly #now: () => number;
  readonly #counters: Counters;

  constructor({ background, board, now, counters }: RangeResponderOptions) {
    this.#counters = counters;
    const stored = new StoredSeries(new BlockStore(now));
    this.#now = now;
    this.#services = { stored, fetcher: new SeriesFetcher({ stored, background, board }) };
  }

  answer(client: ClientQuery, known: KnownQuery, question: RangeQuestion): CacheVerdict {
    const askedAtMs = this.#now();
    const { policy } = client.plan;
    const settledMs = settledBefore(question, policy, askedAtMs);
    if (isUnsettled(question, settledMs)) return pass(client, 'at-modifier');
    const identity = (known.identity ??= identityOf(client, question.key));
    const unfit = this.#unfit.find(identity.key, askedAtMs);
    if (unfit !== undefined) return pass(client, unfit);
    const [accepted] = acceptedCodings(client.exchange.request.fields.get('accept-encoding'));
    const isAgain = known.times > 1 && !client.isReload;
    if (isAgain && this.#repeat(client, { known, question, identity, accepted, askedAtMs })) return TAKEN;
    const asked = {
      ...client,
      known,
      question,
      identity,
      accepted,
      askedAtMs,
      storable: storableSteps(question, policy, { askedAtMs, settledMs }),
      servePartial: policy.servePartial === true && question.warn !== undefined,
    };
    return this.#ask(asked, isAgain ? this.#services.stored.stampOf(identity, question.steps) : undefined);
  }

  #ask(asked: AskedRange, stamp: Stamp | undefined): CacheVerdict {
    const { exchange, identity, askedAtMs } = asked;
    const respond = (outcome: RangeOutcome): boolean => {
      if (outcome.type === 'answer') this.#unfit.remove(identity.key);
      if (outcome.type === 'whole' && outcome.isLasting)
        this.#unfit.add(identity.key, outcome.reason, askedAtMs);
      if (exchange.closed) return true;
      if (outcome.type === 'answer') return this.#respond(asked, outcome, stamp);
      respondOtherwise(asked, outcome);
      return true;
    };
    const answer = new RangeAnswer(this.#services, asked, (outcome) => {
      if (respond(outcome)) return;
      // What is stored does not fit together any more: all of it is fetched, and stored anew.
      new RangeAnswer(this.#services, asked, (whole) => {
        if (!respond(whole))
          respondOtherwise(asked, { type: 'whole', reason: 'changing-series', isLasting: false });
      }).fetch();
    });
    return !asked.isReload && answer.begin() ? TAKEN : this.#askForAll(asked, answer);
  }

  /** Nothing of it is known. */
  #askForAll(asked: AskedRange, answer: RangeAnswer): CacheVerdict {
    if (asked.question.isRewritten === true) {
      answer.fetch();
      return TAKEN;
    }
    askPlainly(asked.exchange.request);
    const flight = this.#services.fetcher.relay(asked, (_exchange, head) => {
      describeRelayed(asked, head);
    });
    if (!flight) {
      this.#count({ held: 0, fetched: [asked.question.steps] });
      return FETCH;
    }
    answer.await(flight);
    return TAKEN;
  }

  #count({ held, fetched }: Pick<RangeReport, 'held' | 'fetched'>): void {
    const counters = this.#counters;
    counters[STEPS_STORED] = (counters[STEPS_STORED] ?? 0) + held;
    for (const range of fetched) counters[STEPS_FETCHED] = (counters[STEPS_FETCHED] ?? 0) + lengthOf(range);
  }

  /** Gives the answer that was given before, when it still holds. */
  #repeat(client: ClientQuery, { known, question, identity, accepted, askedAtMs }: RepeatedRange): boolean {
    const recent = this.#recent.find(known, identity, accepted, askedAtMs);
    if (!recent) return false;
    this.#count({ held: lengthOf(question.steps), fetched: [] });
    const fields = fieldsOf(client, { question, identity, said: recent.fields }, HIT);
    sendBody(client.exchange, { status: 200, fields }, recent.body);
    return true;
  }

  /** False when the parts do not say what the whole is. */
  #respond(asked: AskedRange, { parts, report }: SeriesOutcome, stamp: Stamp | undefined): boolean {
    const { exchange, question, accepted, known, identity, storable } = asked;
    const whole = frameOf(parts, question);
    const frame = report.failed.length > 0 ? (question.warn?.(whole, PARTIAL) ?? whole) : whole;
    const series = mergeSeries(
      parts.map((part) => part.series),
      question,
    );
    const pieces = question.write(frame, series);
    if (!pieces) return false;
    this.#count(report);
    const said = whole.fields ?? [];
    const keep = (body: SentBody, made: Stamp): void => {
      const bestBeforeMs = Math.min(...parts.map(({ fetchedAtMs }) => fetchedAtMs)) + identity.ttlMs;
      this.#recent.keep(known, made, { accepted, body, bestBeforeMs, fields: said });
    };
    sendPieces(exchange, fieldsOf(asked, { question, identity, said, storable }, report), pieces, {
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

interface AnsweredRange
  extends Pick<AskedRange, 'question' | 'identity'>, Partial<Pick<AskedRange, 'storable'>> {
  /** Fields that the backend said with the series. */
  readonly said: readonly string[];
}

function fieldsOf(
  { exchange, plan }: ClientQuery,
  { said, ...answered }: AnsweredRange,
  report: RangeReport,
): FieldList {
  exchange.cacheResult = statusOf(report);
  const { contentType = 'application/json' } = answered.question;
  const fields = new FieldList(['content-type', contentType, ...said]);
  plan.responseOperations?.apply(fields);
  addRangeResult(plan, fields, report, answered);
  return fields;
}

function respondOtherwise(asked: AskedRange, outcome: Exclude<RangeOutcome, SeriesOutcome>): void {
  const { exchange } = asked;
  if (outcome.type === 'failed') {
    exchange.refuse(outcome.status, 'the backend gave no answer for what is not stored');
  } else if (outcome.type === 'words') {
    handOn(asked, outcome.answer);
  } else {
    pass(asked, outcome.reason);
    exchange.forward();
  }
}

/** The answer of the backend to the client's own request, while it is recorded. */
function describeRelayed(
  { exchange, plan, question, identity, storable }: AskedRange,
  head: ResponseHead,
): void {
  applyPolicy(plan, head.fields);
  if (head.status !== 200) {
    exchange.cacheResult = addWordsResult(plan, head.fields, head.status);
    return;
  }
  const report = { fetched: [question.steps], failed: [], held: 0, wasShared: false };
  exchange.cacheResult = statusOf(report);
  addRangeResult(plan, head.fields, report, { question, identity, storable });
}
