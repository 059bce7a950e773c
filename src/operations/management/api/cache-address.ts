/** The text about one URL that the `cache` command and the dashboard show. */
import { describeRefusal } from '../../../control-plane/status/storing-refusals.js';
import { COOKIE_REASON, HEADER_REASON } from '../../../shared/ir/cache-reasons.js';
import type { AddressReport, StoredVariant } from '../../../shared/ir/cache-survey.js';
import { responseText } from './explain.js';
import { ageText, countText, datedText, labelOf, sizeText } from './format.js';
import type { ExplainedResponse, Explanation } from './routes.js';

/** With `Vary: User-Agent` there is one for each browser. */
const MAX_VARIANTS = 10;

export interface AddressQueries {
  readonly report: (url: string) => Promise<AddressReport>;
  readonly explanation: (url: string) => Promise<Explanation>;
}

/**
 * The cache key has the port only if the client's Host header has it, which a URL does not tell. If nothing is known for
 * the URL as it is written, this reports the other form, provided that it reaches the same route.
 */
export async function lookUpAddress(url: string, queries: AddressQueries): Promise<readonly string[]> {
  const report = await queries.report(url);
  const explanation = await queries.explanation(url);
  const other = new URL(url);
  other.port = String(explanation.request?.assumedPort ?? '');
  const isWorthAsking = !isKnown(report) && explanation.answers && other.port !== new URL(url).port;
  const ofOther = isWorthAsking ? await queries.report(other.href) : undefined;
  if (
    !ofOther ||
    !isKnown(ofOther) ||
    targetOf(await queries.explanation(other.href)) !== targetOf(explanation)
  )
    return [
      ...(isKnown(report) ? [] : portLines(explanation)),
      ...addressLines(report, explanation, Date.now()),
    ];
  return [
    `Clients request this URL with "Host: ${other.host}". The port is part of the cache key, so this is the result for ${other.href}`,
    ...addressLines(ofOther, explanation, Date.now()),
  ];
}

function portLines({ request }: Explanation): readonly string[] {
  return request?.assumedPort === undefined
    ? []
    : [`The URL has no port, so this is the result for port ${request.assumedPort}.`];
}

function targetOf({ answers = [] }: Explanation): string {
  return [...new Set(answers.map(({ routeId }) => routeId))].sort().join();
}

function isKnown({ stored, series, last }: AddressReport): boolean {
  return stored.length > 0 || series !== undefined || last !== undefined;
}

/** Says what is cached for a URL, and why it was last missed. */
export function addressLines(
  { stored, series, below, last }: AddressReport,
  explanation: Explanation,
  nowMs: number,
): readonly string[] {
  const lines = stored.slice(0, MAX_VARIANTS).map(describeVariant);
  if (stored.length > MAX_VARIANTS)
    lines.push(`and ${countText(stored.length - MAX_VARIANTS, 'more variant')}`);
  const queries = (explanation.answers ?? []).flatMap(({ backends = [] }) =>
    backends.flatMap(({ query }) => query ?? []),
  );
  lines.push(...[...new Set(queries)].map((query) => `Time series query: ${query}`));
  if (series)
    lines.push(
      `Cached for all queries to this path: ${sizeText(series.bytes)} in ${countText(series.objects, 'block')}`,
    );
  const isUncached = stored.length === 0 && !series;
  if (isUncached)
    lines.push(
      below ? `Not in memory. The next request checks the second tier (${below.join(', ')}).` : 'Not cached.',
    );
  if (last) lines.push(...describeLastMiss(last, nowMs));
  if (isUncached) lines.push(...reasonsOf(explanation, last !== undefined));
  return lines;
}

function describeLastMiss(
  { said, atMs }: NonNullable<AddressReport['last']>,
  nowMs: number,
): readonly string[] {
  const [, word] =
    /; (stripped-cookies)=/.exec(said) ??
    /detail=([\w-]+)/.exec(said) ??
    /fwd=(bypass|request|method)/.exec(said) ??
    [];
  const [, status] = /fwd-status=(\d+)/.exec(said) ?? [];
  const names = word === 'not-anonymous' ? personalNamesIn(said) : [];
  const reasons = names.length > 0 || word === undefined ? names : [word];
  return [
    `Last miss, ${ageText((nowMs - atMs) / 1000)} ago: ${said}`,
    ...reasons.map((reason) => `  ${describeRefusal(reason, Number(status ?? 200))}`),
  ];
}

function personalNamesIn(cacheStatus: string): readonly string[] {
  const [, header = 'cookie'] = /; header="([^"]+)"/.exec(cacheStatus) ?? [];
  const [, cookies] = /; cookies="([^"]+)"/.exec(cacheStatus) ?? [];
  if (header !== 'cookie') return [HEADER_REASON + header];
  return cookies?.split(' ').map((name) => COOKIE_REASON + name) ?? [];
}

function reasonsOf({ problem, answers = [] }: Explanation, wasRequested: boolean): readonly string[] {
  // Behind a load balancer or a forwarded port, the URL that clients use does not have the listener's port.
  if (problem !== undefined) return wasRequested ? [] : [problem];
  const backends = answers.flatMap((answer) => answer.backends ?? []);
  if (backends.length === 0) return ['No rule with a backend matches this URL. Run "explain" for details.'];
  if (!backends.some(({ cached }) => cached)) {
    const routes = answers.flatMap(({ routeId }) => routeId ?? []).map(labelOf);
    return [
      `Caching is off for ${routes.join(', ')}. Attach a TricksterCachePolicy with "handler: proxycache".`,
    ];
  }
  const obstacles = [...new Set(answers.flatMap(obstaclesOf))];
  if (wasRequested) return obstacles;
  const refusals = backends.flatMap(({ nothingStored }) => nothingStored ?? []);
  const reasons = [
    ...obstacles,
    ...refusals.map((refusal) => `No response of this backend has been cached: ${refusal}`),
  ];
  return reasons.length > 0
    ? reasons
    : ['The URL has not been requested recently, its backend did not respond, or it was purged or evicted.'];
}

/** The cache records a miss when a backend responds, so it knows nothing of the requests that fail before. */
function obstaclesOf({ response, rule, problems = [] }: ExplainedResponse): readonly string[] {
  const ofBackends = problems.filter(({ subject }) => rule?.backends.some(({ id }) => id === subject));
  return [
    ...(response ? [`The gateway responds to this request with ${responseText(response)}.`] : []),
    ...ofBackends.map(
      ({ subject, cause, atMs }) => `The backend ${labelOf(subject)} fails. ${datedText(cause, atMs)}`,
    ),
  ];
}

function describeVariant(variant: StoredVariant): string {
  const { status, bytes, ageSeconds, freshSeconds, isAlwaysRevalidated, varies, tags, replica } = variant;
  const freshness =
    freshSeconds > 0
      ? `fresh for ${ageText(freshSeconds)}`
      : `stale for ${ageText(-freshSeconds)}, revalidated on the next request`;
  return [
    `Cached${replica === undefined ? '' : ` on ${replica}`}: ${status}, ${sizeText(bytes)}, ${ageText(ageSeconds)} old, ${isAlwaysRevalidated ? 'revalidated on every request' : freshness}`,
    ...(variant.isVerifiedAsset ? ['a verified asset, also for personal requests'] : []),
    ...(varies.length > 0 ? [`varies by ${varies.join(', ')}`] : []),
    ...(tags.length > 0 ? [`tags ${tags.join(', ')}`] : []),
  ].join('; ');
}
