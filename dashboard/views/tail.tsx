import type { VNode } from 'preact';

import { latencyText, partsOf } from '../../src/operations/management/api/format.js';
import { type Column, Failure, Table, Wrapping } from '../components/parts.js';
import { StatusBadge } from '../components/status-badge.js';
import { PauseButton, PauseNotice, usePause } from '../components/pause.js';
import { QueryForm } from '../components/query-form.js';
import { matchesFilter, readablePath } from '../data/tail-filter.js';
import type { TailRequest, TailRow } from '../data/tail-log.js';
import { useTail } from '../data/use-tail.js';
import { Finding } from './firewall.js';

const CLOCK = new Intl.DateTimeFormat('en-GB', {
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  fractionalSecondDigits: 3,
});
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const MAX_SHOWN = 200;
/** On a phone, the filters would fill the first screen. */
const WIDE = matchMedia('(width >= 760px)');
const FILTERS = [
  ['host', 'Host', 'shop.example.com'],
  ['route', 'Route', 'namespace/name'],
  ['status', 'Status', '4xx,5xx'],
  ['path', 'Path', '/api/'],
  ['client', 'Client', 'IP or CIDR'],
  ['user', 'User', 'name'],
  ['id', 'Request ID', 'X-Request-ID'],
  ['slower-than', 'Slower than', '500ms'],
] as const;

const CACHE_RESULTS = Object.entries({
  hit: 'served from the cache',
  phit: 'partial hit, the rest was fetched',
  rhit: 'hit after revalidation',
  nchit: 'cached error',
  kmiss: 'not in the cache',
  rmiss: 'range not in the cache',
  'proxy-hit': "shared another request's fetch",
  'proxy-only': 'not cacheable',
  'proxy-error': 'the backend failed',
});

const COLUMNS: readonly Column<TailRequest>[] = [
  {
    title: 'Time',
    cell: ({ atMs }) => (
      <span class="muted">
        {dayText(atMs)}
        {CLOCK.format(atMs)}
      </span>
    ),
  },
  {
    title: 'Status',
    cell: (row) => <StatusBadge {...row} />,
  },
  {
    title: 'Request',
    style: 'wide',
    cell: ({
      protocol,
      method,
      host,
      path,
      status,
      endpoint,
      cause,
      error,
      waf,
      wouldDeny,
      requestId,
      user,
    }) => (
      <>
        <span class="mono">
          {protocol ?? method} <span class="muted">{host}</span>
          {readablePath(path)}
        </span>
        {(cause ?? error) && <span class="problem">{[cause, error].filter(Boolean).join(': ')}</span>}
        {status >= 500 && endpoint && !(cause ?? error) && (
          <span class="problem">The backend itself sent this status. Check its logs.</span>
        )}
        {requestId && <div class="muted mono">ID {requestId}</div>}
        {user && <div class="muted">User {user}</div>}
        {wouldDeny && <div class="muted">Would be denied by {wouldDeny.join(', ')}</div>}
        {waf && <Finding finding={waf} />}
      </>
    ),
  },
  {
    title: 'Route',
    style: 'text',
    cell: ({ route }) =>
      route ? (
        <a href={`#/routes/${route}`}>
          <Wrapping text={partsOf(route).name} />
        </a>
      ) : (
        '–'
      ),
  },
  { title: 'Rule', style: 'text', cell: ({ rule }) => rule ?? '–' },
  { title: 'Endpoint', cell: ({ endpoint }) => <span class="mono">{endpoint ?? '–'}</span> },
  {
    title: 'Cache',
    cell: ({ cache }) =>
      cache ? <span class={`badge ${cache.endsWith('hit') ? 'ok' : ''}`}>{cache}</span> : '–',
  },
  { title: 'Duration', style: 'number', cell: ({ durationMs }) => latencyText(durationMs) },
];
const REPLICA: Column<TailRequest> = { title: 'Replica', style: 'text', cell: ({ replica }) => replica };

export function TailView({ query, hasReplicas }: { query: URLSearchParams; hasReplicas: boolean }): VNode {
  const filter = new URLSearchParams([...query].filter(([name]) => FILTERS.some(([each]) => each === name)));
  const parameters = filter.toString();
  const { rows, notes, isConnected, error } = useTail(parameters);
  const pause = usePause(rows);
  const matching = pause.value.filter(
    (row) => 'gap' in row || row.parameters === parameters || matchesFilter(row, filter),
  );
  const excess =
    matching.length > MAX_SHOWN ? ['Earlier requests are not listed. Add a filter to reach them.'] : [];
  return (
    <>
      <div class="title">
        <h1>Live tail</h1>
        <PauseButton pause={pause} />
      </div>
      <details class="filters" open={WIDE.matches}>
        <summary>
          Filters{filter.size > 0 && `: ${[...filter].map(([name, value]) => `${name} ${value}`).join(', ')}`}
        </summary>
        <QueryForm query={query}>
          {FILTERS.map(([name, label, example]) => (
            <label key={name} class="grow">
              {label}
              <input name={name} placeholder={example} />
            </label>
          ))}
          <button class="primary">Filter</button>
        </QueryForm>
      </details>
      <Failure error={error} />
      <PauseNotice pause={pause} />
      {error?.isTemporary !== false && (
        <Requests
          rows={matching.slice(0, MAX_SHOWN)}
          notes={[...notes, ...excess]}
          isConnected={isConnected}
          columns={hasReplicas ? [...COLUMNS, REPLICA] : COLUMNS}
        />
      )}
    </>
  );
}

/** The history reaches back several days. */
function dayText(atMs: number): string {
  const day = DAY.format(atMs);
  return day === DAY.format(Date.now()) ? '' : `${day} `;
}

interface RequestsProps {
  readonly rows: readonly TailRow[];
  readonly notes: readonly string[];
  readonly isConnected: boolean;
  readonly columns: readonly Column<TailRequest>[];
}

function Requests({ rows, notes, isConnected, columns }: RequestsProps): VNode {
  const requests = rows.filter((row) => 'status' in row);
  return (
    <div class="card tail">
      <p class="muted">
        <span class={`badge ${isConnected ? 'ok' : 'warning'}`}>
          {isConnected ? 'connected' : 'connecting'}
        </span>{' '}
        Newest first, at most <span class="phone">20</span>
        <span class="laptop">{MAX_SHOWN}</span>. Query values and other headers than the ID are never shown.
      </p>
      <p class="muted">{notes.join(' ')}</p>
      <p class="muted">
        {CACHE_RESULTS.filter(([name]) => requests.some(({ cache }) => cache === name)).map(
          ([name, meaning]) => (
            <small key={name}>
              <code>{name}</code>: {meaning}.{' '}
            </small>
          ),
        )}
      </p>
      <Table<TailRow>
        columns={columns.map(({ cell, ...column }) => ({
          ...column,
          cell: (row) => 'status' in row && cell(row),
        }))}
        rows={rows}
        keyOf={({ sequence }) => sequence}
        noteOf={(row) => ('gap' in row ? row.gap : undefined)}
        empty={isConnected ? 'Waiting for requests…' : 'Not connected yet.'}
      />
    </div>
  );
}
