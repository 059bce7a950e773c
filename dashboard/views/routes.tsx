import type { VNode } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';

import {
  countText,
  labelOf,
  latencyText,
  partsOf,
  percentText,
} from '../../src/tools/management/api/format.js';
import type { Overview, Problem } from '../../src/tools/management/api/overview.js';
import type { RouteSummary } from '../../src/tools/management/api/routes.js';
import { NO_TRAFFIC, type TrafficCounts } from '../../src/tools/management/api/traffic.js';
import { type Column, Failure, isRoute, ObjectName, Table } from '../components/parts.js';
import { setQuery } from '../data/location.js';
import { numberText, orDash, rateText, ratio } from '../data/numbers.js';
import { useJson } from '../data/use-polling.js';
import { useTraffic } from '../data/use-traffic.js';

const PAGE_SIZE = 50;

interface Row extends RouteSummary {
  readonly health: 'error' | 'warning' | 'ok' | 'unknown';
  readonly total: TrafficCounts;
  readonly rate: number | undefined;
}

const RANKS = { error: 0, warning: 1, ok: 2, unknown: 2 };
const ORDERS = new Map<string, (a: Row, b: Row) => number>([
  ['problems', (a, b) => RANKS[a.health] - RANKS[b.health]],
  ['requests', (a, b) => b.total.requests - a.total.requests],
  ['errors', (a, b) => b.total.serverErrors - a.total.serverErrors],
  ['name', () => 0],
]);

const COLUMNS: readonly Column<Row>[] = [
  { title: 'Health', cell: ({ health }) => <span class={`badge ${health}`}>{health}</span> },
  { title: 'Route', cell: ({ id }) => <ObjectName id={id} /> },
  {
    title: 'Hosts and paths',
    style: 'wide',
    cell: ({ hosts, paths }) => (
      <span class="mono">
        {some(hosts)} <span class="muted">{some(paths)}</span>
      </span>
    ),
  },
  {
    title: 'Backends',
    cell: ({ backends }) =>
      some(
        backends.map((id) => partsOf(id).name),
        1,
      ),
  },
  { title: 'Rate', style: 'number', cell: ({ rate }) => orDash(rate, rateText) },
  {
    title: 'Requests',
    style: 'number',
    cell: ({ total }) => orDash(total.requests || undefined, numberText),
  },
  {
    title: '5xx',
    style: 'number',
    cell: ({ total }) => orDash(ratio(total.serverErrors, total.requests), percentText),
  },
  {
    title: 'Latency',
    style: 'number',
    cell: ({ total }) => orDash(ratio(1000 * total.durationSum, total.requests), latencyText),
  },
  {
    title: 'Hit ratio',
    style: 'number',
    cell: ({ total, isCached }) =>
      isCached ? (
        orDash(ratio(total.cacheHits, total.cacheRequests), percentText)
      ) : (
        <span class="muted">off</span>
      ),
  },
];

function some(items: readonly string[], most = 2): string {
  return items.slice(0, most).join(', ') + (items.length > most ? ` +${items.length - most}` : '');
}

export function RoutesView({ overview, query }: { overview: Overview; query: URLSearchParams }): VNode {
  const { data: served, error } = useJson<readonly RouteSummary[]>('routes', undefined, overview.revision);
  const traffic = useTraffic()?.routes;
  const [search, order] = [query.get('search') ?? '', query.get('sort') ?? 'problems'];
  const routes = useMemo(() => searchable(served ?? [], overview.problems), [served, overview.problemCount]);
  const words = search.toLowerCase().split(/\s+/);
  const severities = new Map(
    overview.problems.toReversed().map(({ subject, severity }) => [subject, severity]),
  );
  // If the list of problems is truncated, a route that is not in it may still have one.
  const otherwise = overview.problemCount > overview.problems.length ? 'unknown' : 'ok';
  const rows = routes
    .filter(({ text }) => words.every((word) => text.includes(word)))
    .map(({ route }): Row => {
      const found = [route.id, ...route.backends].map((id) => severities.get(id));
      const { total = NO_TRAFFIC, rate } = traffic?.get(route.id) ?? {};
      return {
        ...route,
        total,
        rate,
        health: found.includes('error') ? 'error' : found.includes('warning') ? 'warning' : otherwise,
      };
    })
    .sort(ORDERS.get(order) ?? (() => 0));
  const pages = Math.ceil(rows.length / PAGE_SIZE);
  const page = Math.max(1, Math.min(pages, Math.floor(Number(query.get('page'))) || 1));
  return (
    <>
      <h1>Routes</h1>
      <Failure error={error} />
      <Filters search={search} order={order} />
      {served && (
        <div class="card">
          <Table
            columns={COLUMNS}
            rows={rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)}
            keyOf={({ id }) => id}
            empty={
              routes.length === 0
                ? 'No routes yet. Attach an HTTPRoute to a Gateway, or create an Ingress.'
                : 'No route matches the search.'
            }
          />
          {rows.length > 0 && (
            <Pages page={page} pages={pages} count={rows.length} isPartial={traffic?.has('other') === true} />
          )}
        </div>
      )}
    </>
  );
}

/** Adds the routes that were rejected: the gateway does not serve them, but people look for them here. */
function searchable(served: readonly RouteSummary[], problems: readonly Problem[]) {
  const routes = new Map(served.map((route) => [route.id, route]));
  for (const { subject: id } of problems)
    if (isRoute(id) && !routes.has(id))
      routes.set(id, { id, hosts: [], paths: [], backends: [], isCached: false });
  return [...routes.values()].map((route) => ({
    route,
    text: [labelOf(route.id), ...route.hosts, ...route.paths, ...route.backends.map(labelOf)]
      .join(' ')
      .toLowerCase(),
  }));
}

function Filters({ search, order }: { search: string; order: string }): VNode {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focusOnSlash = (event: KeyboardEvent): void => {
      if (event.key !== '/' || event.target === input.current) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener('keydown', focusOnSlash);
    return () => {
      removeEventListener('keydown', focusOnSlash);
    };
  }, []);
  return (
    <div class="fields">
      <label class="grow">
        Search
        <input
          ref={input}
          type="search"
          placeholder="Name, namespace, host, path or backend (press /)"
          value={search}
          onInput={({ currentTarget }) => {
            setQuery({ search: currentTarget.value, page: '' });
          }}
        />
      </label>
      <label>
        Sort by
        <select
          value={order}
          onChange={({ currentTarget }) => {
            setQuery({ sort: currentTarget.value, page: '' });
          }}
        >
          {[...ORDERS.keys()].map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
    </div>
  );
}

function Pages({
  page,
  pages,
  count,
  isPartial,
}: {
  page: number;
  pages: number;
  count: number;
  isPartial: boolean;
}): VNode {
  const button = (label: string, target: number): VNode => (
    <button
      disabled={target < 1 || target > pages}
      onClick={() => {
        setQuery({ page: String(target) });
      }}
    >
      {label}
    </button>
  );
  return (
    <div class="pages">
      <span class="grow muted" role="status">
        {countText(count, 'route')}. Counts are since the gateway started.
        {isPartial && ' Only the first 1,023 routes are counted separately.'}
      </span>
      {pages > 1 && (
        <>
          {button('Previous', page - 1)} Page {page} of {pages} {button('Next', page + 1)}
        </>
      )}
    </div>
  );
}
