import { sumBy } from '../../operations/management/api/cache.js';
import {
  ageText,
  labelOf,
  latencyText,
  percentText,
  sizeText,
} from '../../operations/management/api/format.js';
import { combinePairs, type ReplicaTop, type TopPair } from '../../operations/management/api/top.js';
import { plus, quantileMs } from '../../operations/management/api/traffic.js';
import { RESPONSE_BUCKETS } from '../../shared/telemetry/response-counters.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { type ManagementAccess, queryManagement } from './query-management.js';
import { table } from './terminal-text.js';

export interface TopOptions {
  readonly by: 'route' | 'backend';
  readonly output: 'text' | 'json';
}

/** The traffic of a route or a backend. Shares are from 0 to 1. */
interface Figures {
  readonly id: string;
  readonly requestsPerSecond: number;
  readonly clientErrorShare: number;
  readonly serverErrorShare: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Undefined if no request went to a rule with caching. */
  readonly hitRatio: number | undefined;
  readonly sentBytesPerSecond: number;
}

interface Row extends Figures {
  /** The backends of a route. */
  readonly backends?: readonly Figures[];
}

const SHORTEST_MS = 1000 * (RESPONSE_BUCKETS[0] ?? 0);
const LONGEST_MS = 1000 * (RESPONSE_BUCKETS.at(-1) ?? 0);

/** `trickster-gateway top`: the traffic of the last minutes for each route or backend. */
export async function topCommand(options: TopOptions & ManagementAccess): Promise<string> {
  const reports = await queryManagement<readonly ReplicaTop[]>(options, '/trickster/top', Array.isArray);
  const seconds = Math.max(...reports.map((report) => report.seconds));
  const rows = rowsOf(reports.flatMap(ratesOf), options.by);
  if (options.output === 'json') return `${JSON.stringify({ seconds, rows }, undefined, 2)}\n`;
  if (rows.length === 0) return `No route had a request in the last ${ageText(seconds)}.\n`;
  const head = ['REQ/S', '4XX', '5XX', 'P50', 'P99', 'HITS', 'SENT/S', options.by.toUpperCase()];
  return `The last ${ageText(seconds)}, with the most server errors first:\n${table(head, rows.flatMap(linesOf))}`;
}

/** The periods of replicas differ, so their counts are added up as rates. */
function ratesOf({ seconds, pairs }: ReplicaTop): readonly TopPair[] {
  return pairs.map((pair) => combinePairs(pair, pair, (count) => count / seconds));
}

function rowsOf(pairs: readonly TopPair[], by: TopOptions['by']): readonly Row[] {
  if (by === 'backend') return figuresBy('backend', pairs);
  const ofRoute = Map.groupBy(pairs, ({ route }) => route);
  return figuresBy('route', pairs).map((row) => ({
    ...row,
    backends: figuresBy('backend', ofRoute.get(row.id) ?? []),
  }));
}

function figuresBy(key: TopOptions['by'], pairs: readonly TopPair[]): readonly Figures[] {
  return sumBy(
    pairs,
    (pair) => pair[key],
    (a, b) => combinePairs(a, b, plus),
  )
    .sort((a, b) => b.serverErrors - a.serverErrors || b.requests - a.requests || compareText(a[key], b[key]))
    .map((rates) => ({
      id: rates[key],
      requestsPerSecond: rates.requests,
      clientErrorShare: rates.clientErrors / rates.requests,
      serverErrorShare: rates.serverErrors / rates.requests,
      p50Ms: quantileMs(0.5, rates.durationBuckets, RESPONSE_BUCKETS) ?? 0,
      p99Ms: quantileMs(0.99, rates.durationBuckets, RESPONSE_BUCKETS) ?? 0,
      hitRatio: rates.cacheRequests > 0 ? rates.cacheHits / rates.cacheRequests : undefined,
      sentBytesPerSecond: rates.sentBytes,
    }));
}

/** The only backend of a route would repeat its figures. */
function linesOf({ backends = [], ...row }: Row): readonly (readonly string[])[] {
  return [
    cellsOf(row, ''),
    ...(backends.length > 1 ? backends.map((backend) => cellsOf(backend, '  ')) : []),
  ];
}

function cellsOf(figures: Figures, indent: string): readonly string[] {
  const { id, requestsPerSecond: rate, hitRatio } = figures;
  return [
    String(rate >= 100 ? Math.round(rate) : Number(rate.toPrecision(2))),
    shareText(figures.clientErrorShare),
    shareText(figures.serverErrorShare),
    quantileText(figures.p50Ms),
    quantileText(figures.p99Ms),
    hitRatio === undefined ? '-' : shareText(hitRatio),
    sizeText(figures.sentBytesPerSecond).replace(' ', ''),
    indent + (id === '' ? '(responses of the gateway)' : labelOf(id)),
  ];
}

/** A few errors must not look like none. */
function shareText(share: number): string {
  return share > 0 && share < 0.001 ? '<0.1%' : percentText(share);
}

/** The histogram says nothing about the times within its first and its last bucket. */
function quantileText(ms: number): string {
  const bound = ms <= SHORTEST_MS ? '<' : ms >= LONGEST_MS ? '>' : '';
  return bound + latencyText(Math.max(ms, SHORTEST_MS)).replace(' ', '');
}
