/** The list of routes, Gateways, backends or policies, with its filters and pages. Its state is in the URL. */
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { labelOf, latencyText, percentText } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import { NO_TRAFFIC } from '../../src/operations/management/api/traffic.js';
import { setQuery } from '../data/location.js';
import { orDash, rateText, ratio } from '../data/numbers.js';
import {
  carriesRequests,
  periodText,
  type Traffic,
  type TrafficById,
  trafficOf,
} from '../data/use-traffic.js';
import { pageOf, Pages } from './pages.js';
import { type Column, ObjectName, Table } from './parts.js';

const PAGE_SIZE = 50;
const UNKNOWN: Traffic = { total: NO_TRAFFIC, recent: NO_TRAFFIC, rate: undefined };

type Health = 'error' | 'warning' | 'ok' | 'unknown';

export interface Listed {
  readonly id: string;
  /** What the search finds besides the name. */
  readonly terms: readonly string[];
  /** It has only connections or datagrams, whose traffic the page does not show. */
  readonly isStream?: boolean;
}

export type Row<Item> = Item & Traffic & { readonly health: Health; readonly isUncounted: boolean };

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

export const TRAFFIC_COLUMNS: readonly Column<Row<Listed>>[] = [
  {
    title: 'Rate',
    style: 'number',
    cell: ({ rate, isUncounted }) =>
      isUncounted ? <span class="muted">not counted</span> : orDash(rate, rateText),
  },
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
  readonly searchHint?: string;
  /** Replaces the search for text: the ids that were found, in the order in which they are listed. */
  readonly found?: readonly string[] | undefined;
  /** `found` is not complete yet. */
  readonly isSearching?: boolean;
  /** Shown between the filters and the list. */
  readonly children?: ComponentChildren;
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

/** The ids of the items that contain every word. */
export function withText(items: readonly Listed[], search: string): readonly string[] {
  const words = search.toLowerCase().match(/\S+/g) ?? [];
  const matches = ({ id, terms }: Listed): boolean => {
    const text = search && [labelOf(id), ...terms].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  };
  return items.filter(matches).map(({ id }) => id);
}

function rowsOf<Item extends Listed>({
  items,
  overview,
  traffic,
  query,
  found,
}: ListProps<Item>): readonly Row<Item>[] {
  const { namespace, health, search, order } = filtersOf(query);
  const severities = new Map(
    // Errors come first, so they are set last.
    overview.problems
      .toReversed()
      .flatMap(({ subject, routes = [], severity }) =>
        [subject, ...routes].map((id) => [id, severity] as const),
      ),
  );
  const otherwise = defaultHealth(overview);
  const inNamespace = items.filter((item) => namespace === '' || namespaceOf(item) === namespace);
  const positions = new Map((found ?? withText(inNamespace, search)).map((id, i) => [id, i]));
  const byOrder = ORDERS.get(order) ?? (() => 0);
  const byPosition = (a: Listed, b: Listed): number =>
    !found || query.has('sort') ? 0 : (positions.get(a.id) ?? 0) - (positions.get(b.id) ?? 0);
  return inNamespace
    .filter(({ id }) => positions.has(id))
    .map((item): Row<Item> => {
      const worst = severities.get(item.id) ?? otherwise;
      const counts = carriesRequests(item.id) && !item.isStream ? trafficOf(traffic, item.id) : undefined;
      return {
        ...item,
        ...(counts ?? UNKNOWN),
        isUncounted: traffic !== undefined && !counts,
        health: worst,
      };
    })
    .filter((row) => health === '' || row.health === health)
    .sort((a, b) => byPosition(a, b) || byOrder(a, b));
}

export function ObjectList<Item extends Listed>(props: ListProps<Item>): VNode {
  const { noun, items, columns, empty, traffic, query, isSearching, children } = props;
  const [one, many] = noun;
  const noMatch = isSearching ? 'Searching…' : `No ${one} matches the filters.`;
  const rows = rowsOf(props);
  const page = pageOf(rows, query, PAGE_SIZE);
  const first: readonly Column<Row<Item>>[] = [
    { title: 'Health', cell: (row) => <span class={`badge ${row.health}`}>{row.health}</span> },
    { title: 'Name', style: 'text', cell: ({ id }) => <ObjectName id={id} /> },
  ];
  return (
    <>
      <Filters {...props} />
      {children}
      <div class="card list">
        <Table
          columns={[...first, ...columns]}
          rows={page.rows}
          keyOf={({ id }) => id}
          empty={items.length === 0 ? empty : noMatch}
        />
        {rows.length > 0 && (
          <Pages page={page}>
            {rows.length.toLocaleString('en')} {rows.length === 1 ? one : many}.
            {traffic && traffic.seconds > 0 && ` Traffic is that of ${periodText(traffic)}.`}
          </Pages>
        )}
      </div>
    </>
  );
}

function Filters<Item extends Listed>({
  items,
  overview,
  traffic,
  query,
  searchHint = 'Any text in the list',
}: ListProps<Item>): VNode {
  const { namespace, health, search, order } = filtersOf(query);
  const otherwise = defaultHealth(overview);
  const namespaces = [...new Set([...items.map(namespaceOf), namespace])]
    .filter((each) => each !== '')
    .sort();
  return (
    <div class="fields">
      <Search value={search} hint={searchHint} />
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

export function Search({ value, hint }: { value: string; hint: string }): VNode {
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
        placeholder={`${hint} (press /)`}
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
