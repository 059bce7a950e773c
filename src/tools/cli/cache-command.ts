import type { StoredAddress } from '../../shared/ir/cache-survey.js';
import {
  type CacheReport,
  rangeQueriesOf,
  type SeriesReport,
  type TierReport,
} from '../../operations/management/api/cache.js';
import { lookUpAddress } from '../../operations/management/api/cache-address.js';
import { ageText, countText, labelOf, sizeText } from '../../operations/management/api/format.js';
import { usageError } from '../../shared/util/errors.js';
import { type ManagementAccess, queryManagement } from './query-management.js';
import { printable, table } from './terminal-text.js';

export interface CacheOptions extends ManagementAccess {
  readonly host?: string;
  readonly most: string;
  readonly output?: string;
}

/** `trickster-gateway cache`: what a running gateway has cached, or why a URL is a hit or a miss. */
export async function cacheCommand(url: string | undefined, options: CacheOptions): Promise<string> {
  const { host, most, output } = options;
  // `localhost:8080/a` is a URL too, with the scheme `localhost` and no host.
  if (url !== undefined && !URL.parse(url)?.host)
    throw usageError(`${url} is not an absolute URL such as https://shop.example.com/cart`);
  const query = <T extends object>(parameters: Record<string, string>): Promise<T> =>
    queryManagement<T>(
      options,
      `/trickster/cache?${new URLSearchParams(parameters).toString()}`,
      (json) => 'total' in json || 'stored' in json,
    );
  const survey = { most, ...(host !== undefined && { host }) };
  if (output === 'json')
    return `${JSON.stringify(await query(url === undefined ? survey : { url }), undefined, 2)}\n`;
  if (url === undefined) return describeSurvey(await query(survey), Date.now());
  const lines = await lookUpAddress(url, {
    report: (address) => query({ url: address }),
    explanation: (address) =>
      queryManagement(options, `/trickster/explain?${new URLSearchParams({ url: address }).toString()}`),
  });
  return `${lines.map(printable).join('\n')}\n`;
}

export function describeSurvey(report: CacheReport, nowMs: number): string {
  const { total, tiers, routes, misses, hosts, largest, hottest } = report;
  const object = ({ bytes, hits, storedAtMs, address, query }: StoredAddress): string[] => [
    sizeText(bytes),
    String(hits),
    ageText((nowMs - storedAtMs) / 1000),
    query === undefined ? address : `${address}  ${query.replaceAll(/\s+/g, ' ')}`,
  ];
  return [
    `In memory: ${countText(total.objects, 'object')}, ${sizeText(total.bytes)}, ${countText(total.hits, 'use')}\n`,
    table(['objects', 'allocated', 'limit', 'evictions', 'read hits', 'errors', 'tier'], tiers.map(tierRow)),
    table(
      ['hit ratio', 'revalidated', 'requests', 'route'],
      routes.map(({ route, requests, hits, revalidations }) => [
        ...[hits - revalidations, revalidations].map((count) => `${((100 * count) / requests).toFixed(1)}%`),
        String(requests),
        labelOf(route),
      ]),
    ),
    table(
      ['requests', 'recent misses'],
      misses.map(({ requests, reason, remedy }) => [String(requests), `${reason}: ${remedy}`]),
    ),
    ...seriesTables(report.series, nowMs),
    table(
      ['size', 'uses', 'objects', 'host'],
      hosts.map(({ host, objects, bytes, hits }) => [sizeText(bytes), String(hits), String(objects), host]),
    ),
    table(['size', 'uses', 'age', 'largest'], largest.map(object)),
    table(['size', 'uses', 'age', 'hottest'], hottest.map(object)),
  ]
    .filter((section) => section !== '')
    .join('\n');
}

function seriesTables(series: readonly SeriesReport[], nowMs: number): readonly string[] {
  return [
    table(
      ['accelerated', 'queries', 'checked', 'differed', 'lateness', 'time series route'],
      series.map((counts) => {
        const { accelerated, checked, differed, latenessMs, route } = counts;
        const queries = rangeQueriesOf(counts);
        return [
          queries > 0 ? `${((100 * accelerated) / queries).toFixed(1)}%` : '-',
          ...[queries, checked, differed].map(String),
          latenessMs > 0 ? ageText(latenessMs / 1000) : '-',
          labelOf(route),
        ];
      }),
    ),
    table(
      ['queries', 'route', 'not accelerated'],
      series.flatMap(({ route, passed }) =>
        passed.map(({ requests, reason, remedy }) => [
          String(requests),
          labelOf(route),
          `${reason}: ${remedy}`,
        ]),
      ),
    ),
    table(
      ['age', 'route', 'last query that differed'],
      series.flatMap(({ route, lastDifference: last }) =>
        last
          ? [[ageText((nowMs - last.atMs) / 1000), labelOf(route), last.query.replaceAll(/\s+/g, ' ')]]
          : [],
      ),
    ),
  ];
}

function tierRow(tier: TierReport): string[] {
  const { cache, provider, replica, objects, bytes, maxBytes, evictions, hits, errors, problem } = tier;
  const figure = (value: number | undefined, format: (value: number) => string = String): string =>
    value === undefined ? '-' : format(value);
  const name = `${cache}/${provider}${replica === undefined ? '' : ` on ${replica}`}`;
  return [
    figure(objects),
    figure(bytes, sizeText),
    figure(maxBytes, sizeText),
    ...[evictions, hits, errors].map((count) => figure(count)),
    problem === undefined ? name : `${name}  DOWN: ${problem}`,
  ];
}
