/** The list of routes, Gateways, backends or policies, with its filters and pages. Its state is in the URL. */
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { labelOf, latencyText, percentText } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import { NO_TRAFFIC } from '../../src/operations/management/api/traffic.js';
import { setQuery } from '../data/location.js';
import { orDash, rateText, ratio } from '../data/numbers.js';
import type { Traffic, TrafficById } from '../data/use-traffic.js';
import { type Column, ObjectName, Table } from './parts.js';

const PAGE_SIZE = 50;
const IDLE: Traffic = { total: NO_TRAFFIC, recent: NO_TRAFFIC, rate: undefined };

type Health = 'error' | 'warning' | 'ok' | 'unknown';

export interface Listed {
  readonly id: string;
  /** What the search finds besides the name. */
  readonly terms: readonly string[];
  /** Other objects whose problems count as this object's. */
  readonly dependencies?: readonly string[];
}

export type Row<Item> = Item & Traffic & { readonly health: Health };

const RANKS = { error: 0, warning: 1, ok: 2, unknown: 2 };
const ORDERS = new Map<string, (a: Row<Listed>, b: Row<Listed>) => number>([
  ['problems', (a, b) => RANKS[a.health] - RANKS[b.health]],
  ['name', () => 0],
  ['requests', (a, b) => b.recent.requests - a.recent.requests || b.total.requests - a.total.requests],
  [
    'errors',
    (a, b) => b.recent.serverErrors - a.recent.serverErrors || b.total.serverErrors - a.total.serverErrors,
  ],
]);

export const TRAFFIC_COLUMNS: readonly Column<Traffic>[] = [
  { title: 'Rate', style: 'number', cell: ({ rate }) => orDash(rate, rateText) },
  {
    title: '5xx',
    style: 'number',
    cell: ({ recent }) => orDash(ratio(recent.serverErrors, recent.requests), percentText),
  },
  {
    title: 'Latency',
    style: 'number',
    cell: ({ recent }) => orDash(ratio(1000 * recent.durationSum, recent.requests), latencyText),
  },
];

interface ListProps<Item> {
  readonly noun: readonly [one: string, many: string];
  readonly items: readonly Item[];
  /** The columns after health and name. */
  readonly columns: readonly Column<Row<Item>>[];
  readonly empty: string;
  readonly overview: Overview;
  /** Absent for objects whose requests are not counted. */
  readonly traffic?: TrafficById | undefined;
  readonly query: URLSearchParams;
}

function namespaceOf({ id }: Listed): string {
  return id.split('/')[1] ?? '';
}

/** If the list of problems is truncated, an object that is not in it may still have one. */
function defaultHealth({ problemCount, problems }: Overview): Health {
  return problemCount > problems.length ? 'unknown' : 'ok';
}

function filtersOf(
  query: URLSearchParams,
): Readonly<Record<'namespace' | 'health' | 'search' | 'order', string>> {
  return {
    namespace: query.get('namespace') ?? '',
    health: query.get('health') ?? '',
    search: query.get('search') ?? '',
    order: query.get('sort') ?? 'problems',
  };
}

function rowsOf<Item extends Listed>({
  items,
  overview,
  traffic,
  query,
}: ListProps<Item>): readonly Row<Item>[] {
  const { namespace, health, search, order } = filtersOf(query);
  const words = search.toLowerCase().split(/\s+/);
  const severities = new Map(
    overview.problems.toReversed().map(({ subject, severity }) => [subject, severity]),
  );
  const otherwise = defaultHealth(overview);
  return items
    .filter((item) => namespace === '' || namespaceOf(item) === namespace)
    .filter(({ id, terms }) => {
      const text = search && [labelOf(id), ...terms].join(' ').toLowerCase();
      return words.every((word) => text.includes(word));
    })
    .map((item): Row<Item> => {
      const found = [item.id, ...(item.dependencies ?? [])].map((id) => severities.get(id));
      const worst = found.includes('error') ? 'error' : found.includes('warning') ? 'warning' : otherwise;
      return { ...item, ...(traffic?.byId.get(item.id) ?? IDLE), health: worst };
    })
    .filter((row) => health === '' || row.health === health)
    .sort(ORDERS.get(order) ?? (() => 0));
}

export function ObjectList<Item extends Listed>(props: ListProps<Item>): VNode {
  const { noun, items, columns, empty, traffic, query } = props;
  const [one, many] = noun;
  const rows = rowsOf(props);
  const pages = Math.ceil(rows.length / PAGE_SIZE);
  const page = Math.max(1, Math.min(pages, Math.floor(Number(query.get('page'))) || 1));
  const first: readonly Column<Row<Item>>[] = [
    { title: 'Health', cell: (row) => <span class={`badge ${row.health}`}>{row.health}</span> },
    { title: 'Name', style: 'text', cell: ({ id }) => <ObjectName id={id} /> },
  ];
  const pageButton = (label: string, target: number): VNode => (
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
    <>
      <Filters {...props} />
      <div class="card list">
        <Table
          columns={[...first, ...columns]}
          rows={rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)}
          keyOf={({ id }) => id}
          empty={items.length === 0 ? empty : `No ${one} matches the filters.`}
        />
        {rows.length > 0 && (
          <div class="pages">
            <span class="grow muted" role="status">
              {rows.length.toLocaleString('en')} {rows.length === 1 ? one : many}.
              {traffic && ' Traffic is that of the last minute, while this page is open.'}
              {traffic?.isPartial && ' Only the first 1,023 routes are counted separately.'}
            </span>
            {pages > 1 && (
              <span>
                {pageButton('Previous', page - 1)} Page {page} of {pages} {pageButton('Next', page + 1)}
              </span>
            )}
          </div>
        )}
      </div>
    </>
  );
}

function Filters<Item extends Listed>({ items, overview, traffic, query }: ListProps<Item>): VNode {
  const { namespace, health, search, order } = filtersOf(query);
  const otherwise = defaultHealth(overview);
  const namespaces = [...new Set([...items.map(namespaceOf), namespace])]
    .filter((each) => each !== '')
    .sort();
  return (
    <div class="fields">
      <Search value={search} />
      <Choice label="Namespace" name="namespace" value={namespace} options={['', ...namespaces]} />
      <Choice label="Health" name="health" value={health} options={['', 'error', 'warning', otherwise]} />
      <Choice
        label="Sort by"
        name="sort"
        value={order}
        options={[...ORDERS.keys()].slice(0, traffic ? undefined : 2)}
      />
    </div>
  );
}

function Search({ value }: { value: string }): VNode {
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
    <label class="grow">
      Search
      <input
        ref={input}
        type="search"
        placeholder="Any text in the list (press /)"
        value={value}
        onInput={({ currentTarget }) => {
          setQuery({ search: currentTarget.value, page: '' });
        }}
      />
    </label>
  );
}

function Choice({
  label,
  name,
  value,
  options,
}: {
  label: string;
  name: string;
  value: string;
  options: readonly string[];
}): VNode {
  return (
    <label>
      {label}
      <select
        name={name}
        value={value}
        onChange={({ currentTarget }) => {
          setQuery({ [name]: currentTarget.value, page: '' });
        }}
      >
        {options.map((option) => (
          <option key={option} value={option}>
            {option || 'all'}
          </option>
        ))}
      </select>
    </label>
  );
}
