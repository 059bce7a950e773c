import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import type { RouteHits, StoredAddress } from '../../src/shared/ir/cache-survey.js';
import {
  type CacheReport,
  type MissReason,
  rangeQueriesOf,
  type SeriesReport,
  type TierReport,
} from '../../src/operations/management/api/cache.js';
import { ageText, countText, sizeText } from '../../src/operations/management/api/format.js';
import { Card, type Column, Failure, Meter, ObjectName, Stat, Table } from '../components/parts.js';
import { numberText, orDash } from '../data/numbers.js';
import { useJson } from '../data/use-polling.js';
import { CacheAddress } from './cache-address.js';

/** The gateway walks over all cached objects for each report. */
const REFRESH_MS = 15_000;

const TIERS: readonly Column<TierReport>[] = [
  {
    title: 'Health',
    cell: ({ problem }) => <span class={`badge ${problem ? 'error' : 'ok'}`}>{problem ? 'down' : 'ok'}</span>,
  },
  {
    title: 'Cache',
    style: 'text',
    cell: ({ cache, replica }) => (replica ? `${cache} on ${replica}` : cache),
  },
  {
    title: 'Tier',
    style: 'wide',
    cell: ({ provider, problem }) => (
      <>
        {provider} {problem && <span class="problem">{problem}</span>}
      </>
    ),
  },
  { title: 'Objects', style: 'number', cell: ({ objects }) => orDash(objects, numberText) },
  { title: 'Allocated', style: 'number', cell: ({ bytes }) => orDash(bytes, sizeText) },
  { title: 'Limit', style: 'number', cell: ({ maxBytes }) => orDash(maxBytes, sizeText) },
  {
    title: 'Used',
    style: 'number',
    cell: ({ bytes, maxBytes }) =>
      bytes !== undefined && maxBytes ? <Meter value={bytes / maxBytes} /> : '–',
  },
  { title: 'Evictions', style: 'number', cell: ({ evictions }) => numberText(evictions) },
];
/** Only a second tier counts these. Hits in memory are counted by route. */
const SECOND_TIERS: readonly Column<TierReport>[] = [
  ...TIERS,
  { title: 'Second-tier hits', style: 'number', cell: ({ hits }) => orDash(hits, numberText) },
  { title: 'Errors', style: 'number', cell: ({ errors }) => orDash(errors, numberText) },
];

const ROUTES: readonly Column<RouteHits>[] = [
  {
    title: 'Route',
    style: 'wide',
    cell: ({ route }) =>
      route === 'other' ? 'Routes that are not counted separately' : <ObjectName id={route} />,
  },
  { title: 'Requests', style: 'number', cell: ({ requests }) => numberText(requests) },
  {
    title: 'Hit ratio',
    style: 'number',
    cell: ({ hits, revalidations, requests }) => <Meter value={(hits - revalidations) / requests} />,
  },
  {
    title: 'Revalidated',
    style: 'number',
    cell: ({ revalidations, requests }) => <Meter value={revalidations / requests} />,
  },
];

const MISSES: readonly Column<MissReason>[] = [
  { title: 'Reason', cell: ({ reason }) => <code>{reason}</code> },
  {
    title: 'Cause and remedy',
    style: 'wide',
    cell: ({ remedy, example }) => (
      <>
        {remedy} {example && <small class="mono block">{example}</small>}
      </>
    ),
  },
  { title: 'Requests', style: 'number', cell: ({ requests }) => numberText(requests) },
];

const SERIES: readonly Column<SeriesReport>[] = [
  { title: 'Route', style: 'text', cell: ({ route }) => <ObjectName id={route} /> },
  { title: 'Queries', style: 'number', cell: (counts) => numberText(rangeQueriesOf(counts)) },
  {
    title: 'Accelerated',
    style: 'number',
    cell: (counts) =>
      rangeQueriesOf(counts) > 0 ? <Meter value={counts.accelerated / rangeQueriesOf(counts)} /> : '–',
  },
  {
    title: 'Reasons for the rest',
    style: 'wide',
    cell: ({ passed, lastDifference }) => (
      <>
        {passed.map(({ reason, requests, remedy }) => (
          <small class="block" key={reason}>
            {numberText(requests)} × <code>{reason}</code> {remedy}
          </small>
        ))}
        {lastDifference && (
          <small class="block">
            Last query that differed: <span class="mono">{lastDifference.query}</span>
          </small>
        )}
      </>
    ),
  },
  { title: 'Checked', style: 'number', cell: ({ checked }) => numberText(checked) },
  { title: 'Differed', style: 'number', cell: ({ differed }) => numberText(differed) },
  {
    title: 'Lateness',
    style: 'number',
    cell: ({ latenessMs }) => (latenessMs > 0 ? ageText(latenessMs / 1000) : '–'),
  },
];

const OBJECTS: readonly Column<StoredAddress>[] = [
  {
    title: 'URL',
    style: 'wide',
    cell: ({ address, query }) => (
      <span class="mono">
        {address} {query && <small class="block">{query}</small>}
      </span>
    ),
  },
  { title: 'Size', style: 'number', cell: ({ bytes }) => sizeText(bytes) },
  { title: 'Uses', style: 'number', cell: ({ hits }) => numberText(hits) },
  { title: 'Age', style: 'number', cell: ({ storedAtMs }) => ageText((Date.now() - storedAtMs) / 1000) },
];

function Totals({ report: { total, saved } }: { report: CacheReport }): VNode {
  return (
    <div class="stats">
      <Stat
        label="In memory"
        value={sizeText(total.bytes)}
        hint={`${countText(total.objects, 'object')}, ${countText(total.hits, 'use')}`}
      />
      <Stat
        label="Backend requests saved"
        value={orDash(saved?.requests, numberText)}
        hint="since the start"
      />
      <Stat label="Backend bytes saved" value={orDash(saved?.bytes, sizeText)} hint="since the start" />
    </div>
  );
}

export function CacheView({ query }: { query: URLSearchParams }): VNode {
  const [version, setVersion] = useState(0);
  const { data, error } = useJson<CacheReport>('cache', REFRESH_MS, String(version));
  const refresh = (): void => {
    setVersion(version + 1);
  };
  return (
    <>
      <div class="title">
        <h1>Cache</h1>
        <button onClick={refresh}>Refresh</button>
      </div>
      <CacheAddress query={query} />
      <Failure error={error} />
      {data && (
        <>
          <Totals report={data} />
          <Card
            title="Tiers"
            hint="allocated space includes overhead, and replaced objects until their space is needed"
          >
            <Table
              columns={data.tiers.some(({ hits }) => hits !== undefined) ? SECOND_TIERS : TIERS}
              rows={data.tiers}
              empty="No cache has been used yet."
            />
          </Card>
          <div class="columns">
            <Card title="Hit ratio by route" hint="the ten busiest, since the start">
              <Table
                columns={ROUTES}
                rows={data.routes}
                empty="No requests to a cached rule yet. A TricksterCachePolicy with handler: proxycache enables caching."
              />
            </Card>
            <Card title="Reasons for misses" hint="of recently missed URLs">
              <Table columns={MISSES} rows={data.misses} empty="No misses yet." />
            </Card>
          </div>
          {data.series.length > 0 && (
            <Card title="Time series" hint="since the start">
              <Table columns={SERIES} rows={data.series} empty="No queries yet." />
              <p class="muted">
                Checked and Differed count comparisons of cached points with the database. Lateness is how
                long after its timestamp data has been seen to arrive.
              </p>
            </Card>
          )}
          <div class="columns">
            <Card title="Hottest objects" hint="in memory">
              <Table columns={OBJECTS} rows={data.hottest} empty="No object has had a hit yet." />
            </Card>
            <Card title="Largest objects" hint="in memory">
              <Table columns={OBJECTS} rows={data.largest} empty="The memory tier is empty." />
            </Card>
          </div>
        </>
      )}
    </>
  );
}
