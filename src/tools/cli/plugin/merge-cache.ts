import type { AddressReport, StoredAddress, StoredSum } from '../../../shared/ir/cache-survey.js';
import { type CacheReport, sumBy, sumMisses, sumRouteHits } from '../../management/api/cache.js';
import type { Responses } from './replica-responses.js';

/** Totals count each replica's copy. A listed object has the size of one copy and the hits of all. */
export function mergeCacheReports(responses: Responses<CacheReport>, most: number): CacheReport {
  const reports = responses.map(({ value }) => value);
  // An object may be in either list of a replica, and counts once for that replica.
  const listed = reports.flatMap(({ largest, hottest }) =>
    sumBy([...largest, ...hottest], objectKey, (first) => first),
  );
  const objects = sumBy(listed, objectKey, (a, b) => ({
    ...a,
    bytes: Math.max(a.bytes, b.bytes),
    hits: a.hits + b.hits,
  }));
  const top = <T>(items: readonly T[], rank: (item: T) => number): T[] =>
    items
      .filter((item) => rank(item) > 0)
      .sort((a, b) => rank(b) - rank(a))
      .slice(0, most);
  return {
    total: reports.map(({ total }) => total).reduce(addSums),
    hosts: top(
      sumBy(
        reports.flatMap(({ hosts }) => hosts),
        ({ host }) => host,
        addSums,
      ),
      ({ bytes }) => bytes,
    ),
    largest: top(objects, ({ bytes }) => bytes),
    hottest: top(objects, ({ hits }) => hits),
    routes: sumRouteHits(reports.flatMap(({ routes }) => routes)).slice(0, most),
    misses: sumMisses(reports.flatMap(({ misses }) => misses)),
    tiers: responses.flatMap(({ name, value }) => value.tiers.map((tier) => ({ ...tier, replica: name }))),
  };
}

export function mergeAddressReports(responses: Responses<AddressReport>): AddressReport {
  const series = responses.flatMap(({ value }) => value.series ?? []);
  const [last] = responses.flatMap(({ value }) => value.last ?? []).sort((a, b) => b.atMs - a.atMs);
  return {
    ...responses[0].value,
    stored: responses.flatMap(({ name, value }) =>
      value.stored.map((variant) => ({ ...variant, replica: name })),
    ),
    ...(series.length > 0 && {
      series: series.reduce((a, b) => ({ objects: a.objects + b.objects, bytes: a.bytes + b.bytes })),
    }),
    ...(last && { last }),
  };
}

function objectKey({ namespace, address, query }: StoredAddress): string {
  return JSON.stringify([namespace, address, query]);
}

function addSums<T extends StoredSum>(a: T, b: T): T {
  return { ...a, objects: a.objects + b.objects, bytes: a.bytes + b.bytes, hits: a.hits + b.hits };
}
