import type { CachePlan } from '../../cache/cache-plan.js';
import type { ResultStatus } from '../../cache/cache-result.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { explanationOf } from '../../cache/admin/explanation.js';
import { cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { RangeReport } from './range-response.js';
import type { RequestedRangeQuery } from '../fetch/series-fetcher.js';
import { commonSteps, timeOf, type StepGrid, type StepRange } from '../step-grid.js';

/** Returns the status in Trickster's terms. */
export function statusOf({ fetched, failed, held, wasShared }: RangeReport): ResultStatus {
  if (failed.length > 0) return 'phit';
  if (fetched.length === 0) return wasShared ? 'proxy-hit' : 'hit';
  return held > 0 || wasShared ? 'phit' : 'kmiss';
}

/** Parameters of our member of Cache-Status (RFC 9211 §2). */
const CACHE_STATUS: Readonly<Partial<Record<ResultStatus, string>>> = {
  hit: 'hit',
  phit: 'fwd=partial',
  'proxy-hit': 'fwd=miss; collapsed',
};

interface CompletedQuery extends Pick<RequestedRangeQuery, 'seriesQuery' | 'identity'> {
  /** Absent if nothing was fetched. */
  readonly storable?: StepRange;
  /** Why the response may not be shared. */
  readonly refusal?: string | undefined;
}

/** Whether something of what was fetched is stored, and if not, why. */
function storingText(
  { fetched }: RangeReport,
  { seriesQuery: { whole }, storable, refusal }: CompletedQuery,
): string {
  if (refusal !== undefined) return `; detail=${refusal}`;
  if (fetched.length === 0 || !storable) return '';
  if (fetched.some((range) => commonSteps(range, storable))) return '; stored';
  const [first] = fetched.flatMap((range) => commonSteps(range, whole ?? range) ?? []);
  if (!first) return '; detail=partial-buckets';
  return first.from > storable.to ? '; detail=volatile' : '; detail=retention';
}

/** Reports in the response head how the response was produced. */
export function addRangeResult(
  plan: CachePlan,
  fields: Fields,
  report: RangeReport,
  hasResponse: CompletedQuery,
): void {
  const {
    seriesQuery: { grid },
    identity,
  } = hasResponse;
  const { policy } = plan;
  const status = statusOf(report);
  const detail = status === 'hit' && report.tier !== undefined ? `; detail=${report.tier}` : '';
  const cacheStatus = (CACHE_STATUS[status] ?? 'fwd=uri-miss') + detail + storingText(report, hasResponse);
  fields.add('cache-status', `trickster-gateway; ${cacheStatus}`);
  if (policy.resultHeader !== 'expose') return;
  const { fetched, failed } = report;
  const explanation =
    policy.explain === true ? explanationOf(plan, cacheStatus, cacheKeyOf(identity.key)) : '';
  fields.set(
    'x-trickster-result',
    `engine=DeltaProxyCache; status=${status}${rangesText('fetched', fetched, grid)}${rangesText('failed', failed, grid)}${explanation}`,
  );
}

/** Adds the result for a relayed backend response, which is an error or contains more than series. */
export function addRelayedResult(
  { policy }: CachePlan,
  fields: Fields,
  status: number,
  result: ResultStatus = status >= 400 ? 'proxy-error' : 'proxy-only',
): ResultStatus {
  fields.add('cache-status', `trickster-gateway; fwd=miss; fwd-status=${String(status)}`);
  if (policy.resultHeader === 'expose')
    fields.set('x-trickster-result', `engine=DeltaProxyCache; status=${result}`);
  return result;
}

/** The times are in ms since the Unix epoch. */
function rangesText(name: string, ranges: readonly StepRange[], grid: StepGrid): string {
  if (ranges.length === 0) return '';
  const texts = ranges.map(({ from, to }) => `${String(timeOf(grid, from))}-${String(timeOf(grid, to))}`);
  return `; ${name}=[${texts.join(';')}]`;
}
