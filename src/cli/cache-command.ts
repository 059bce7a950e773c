import type { AddressReport, CacheOverview, StoredAddress, StoredVariant } from '../ir/cache-survey.js';
import { describeRefusal } from '../status/storing-refusals.js';
import { OperatorError } from '../util/errors.js';
import { queryManagement } from './query-management.js';

export interface CacheOptions {
  /** Base URL of the management port. */
  readonly mgmt: string;
  readonly host?: string;
  readonly most: string;
  readonly output?: string;
}

/** `trickster-gateway cache`: what a running process has stored, or why an address is a hit or none. */
export async function cacheCommand(url: string | undefined, options: CacheOptions): Promise<string> {
  const { mgmt, host, most, output } = options;
  if (url !== undefined && !URL.canParse(url))
    throw new OperatorError('ERR_USAGE', `${url} is no whole URL such as https://shop.example.com/cart`);
  const query = new URLSearchParams(
    url === undefined ? { most, ...(host !== undefined && { host }) } : { url },
  );
  // Our own process's answers; their shapes are these types'.
  const response = await queryManagement(mgmt, `/trickster/cache?${query.toString()}`);
  if (output === 'json') return `${JSON.stringify(response, undefined, 2)}\n`;
  if (url === undefined) return describeSurvey(response as CacheOverview, Date.now());
  const explained = (await queryManagement(mgmt, `/trickster/explain?${query.toString()}`)) as Explained;
  return describeAddress(response as AddressReport, explained, Date.now());
}

/** What is read of the response to `explain`. */
export interface Explained {
  readonly problem?: string;
  readonly answers?: readonly {
    readonly route?: string;
    readonly backends?: readonly {
      readonly cached: boolean;
      /** What becomes of a query to a database. */
      readonly query?: string;
      readonly nothingStored?: string;
    }[];
  }[];
}

export function describeSurvey(overview: CacheOverview, nowMs: number): string {
  const { total, routes, hosts, largest, hottest } = overview;
  const ratios = routes.map(({ route, requests, hits }) => [
    `${((100 * hits) / requests).toFixed(1)}%`,
    String(requests),
    route,
  ]);
  const byRoute = ratios.length > 0 ? [table(['hit ratio', 'requests', 'route'], ratios)] : [];
  if (total.objects === 0) return ['nothing is stored\n', ...byRoute].join('\n');
  const address = ({ bytes, hits, storedAtMs, address: text }: StoredAddress): string[] => [
    sizeText(bytes),
    String(hits),
    timeText((nowMs - storedAtMs) / 1000),
    text,
  ];
  return [
    `${String(total.objects)} ${total.objects === 1 ? 'response' : 'responses'}, ${sizeText(total.bytes)}, ${String(total.hits)} hits\n`,
    ...byRoute,
    table(
      ['size', 'hits', 'responses', 'host'],
      hosts.map(({ host, objects, bytes, hits }) => [sizeText(bytes), String(hits), String(objects), host]),
    ),
    table(['size', 'hits', 'age', 'largest'], largest.map(address)),
    ...(hottest.length > 0 ? [table(['size', 'hits', 'age', 'hottest'], hottest.map(address))] : []),
  ].join('\n');
}

/** There may be one for each browser. */
const MOST_VARIANTS = 10;

export function describeAddress(
  { stored, series, below, last }: AddressReport,
  explained: Explained,
  nowMs: number,
): string {
  const lines = stored.slice(0, MOST_VARIANTS).map((variant) => `stored: ${describeVariant(variant)}`);
  if (stored.length > MOST_VARIANTS)
    lines.push(`and ${String(stored.length - MOST_VARIANTS)} more variants of it`);
  const queries = (explained.answers ?? []).flatMap(({ backends = [] }) =>
    backends.flatMap(({ query }) => query ?? []),
  );
  lines.push(...[...new Set(queries)].map((query) => `a query to a database: ${query}`));
  if (series)
    lines.push(
      `stored of all queries to this address: ${sizeText(series.bytes)} in ${String(series.objects)} parts`,
    );
  const isNothing = stored.length === 0 && !series;
  if (isNothing)
    lines.push(
      below ? `not in memory; the next request looks for it in ${below.join(' and ')}` : 'not stored',
    );
  if (last) lines.push(...describeLast(last, nowMs));
  if (isNothing) lines.push(...reasonsOf(explained, last !== undefined));
  return `${lines.join('\n')}\n`;
}

function describeLast({ said, atMs }: NonNullable<AddressReport['last']>, nowMs: number): readonly string[] {
  const [, word] = /detail=([\w-]+)/.exec(said) ?? [];
  const [, status] = /fwd-status=(\d+)/.exec(said) ?? [];
  return [
    `${timeText((nowMs - atMs) / 1000)} ago a request went to the backend: ${said}`,
    ...(word === undefined ? [] : [`  ${describeRefusal(word, Number(status ?? 200))}`]),
  ];
}

function reasonsOf({ problem, answers: responses = [] }: Explained, wasAsked: boolean): readonly string[] {
  // Behind a load balancer or a forwarded port the address that people know is not the listener's.
  if (problem !== undefined) return wasAsked ? [] : [problem];
  const backends = responses.flatMap((response) => response.backends ?? []);
  const routes = responses.flatMap(({ route }) => route ?? []);
  if (backends.length === 0) return ['no route with a backend answers for it; see trickster-gateway explain'];
  if (!backends.some(({ cached }) => cached))
    return [`no TricksterCachePolicy with handler proxycache governs ${routes.join(', ')}`];
  const refusals = backends.flatMap(({ nothingStored }) => nothingStored ?? []);
  if (refusals.length > 0 && !wasAsked)
    return refusals.map((each) => `nothing of its backend is stored: ${each}`);
  return wasAsked
    ? []
    : ['nobody has asked for it lately; or it was purged, or had to make place for others'];
}

function describeVariant(variant: StoredVariant): string {
  const { status, bytes, ageSeconds, freshSeconds, varies, tags } = variant;
  const freshness =
    freshSeconds > 0
      ? `fresh for ${timeText(freshSeconds)}: a hit`
      : `stale for ${timeText(-freshSeconds)}: validated first`;
  return [
    `${String(status)}, ${sizeText(bytes)}, ${timeText(ageSeconds)} old, ${freshness}`,
    ...(varies.length > 0 ? [`varies by ${varies.join(', ')}`] : []),
    ...(tags.length > 0 ? [`tags ${tags.join(', ')}`] : []),
  ].join('; ');
}

/** Numbers to the right, the last column as it is. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [head, ...rows];
  const widths = head.map((_, column) => Math.max(...all.map((row) => row[column]?.length ?? 0)));
  const last = head.length - 1;
  return all
    .map((row) => row.map((cell, i) => (i === last ? cell : cell.padStart(widths[i] ?? 0))).join('  '))
    .map((line) => `${line}\n`)
    .join('');
}

const SIZES = ['B', 'kB', 'MB', 'GB', 'TB'] as const;

function sizeText(bytes: number): string {
  const power = Math.min(SIZES.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  const amount = bytes / 1000 ** power;
  return `${amount.toFixed(power === 0 || amount >= 100 ? 0 : 1)} ${SIZES[power] ?? ''}`;
}

function timeText(seconds: number): string {
  const whole = Math.max(0, Math.round(seconds));
  const parts = [
    [Math.floor(whole / 86_400), 'd'],
    [Math.floor(whole / 3600) % 24, 'h'],
    [Math.floor(whole / 60) % 60, 'm'],
    [whole % 60, 's'],
  ] as const;
  const first = parts.findIndex(([amount]) => amount > 0);
  if (first < 0) return '0s';
  return parts
    .slice(first, first + 2)
    .filter(([amount]) => amount > 0)
    .map(([amount, unit]) => `${String(amount)}${unit}`)
    .join('');
}
