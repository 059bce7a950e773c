import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';

import { requestText } from '../../src/operations/management/api/explain.js';
import { labelOf, partsOf, percentText } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import type { Explanation, RouteSummary } from '../../src/operations/management/api/routes.js';
import { type Listed, ObjectList, type Row, TRAFFIC_COLUMNS, withText } from '../components/object-list.js';
import { type Column, Failure, Wrapping } from '../components/parts.js';
import { hitRatio, numberText, orDash } from '../data/numbers.js';
import { pastedUrl, useExplanation } from '../data/use-explanation.js';
import { useJson } from '../data/use-polling.js';
import type { TrafficById } from '../data/use-traffic.js';

type Route = RouteSummary & Listed;

const COLUMNS: readonly Column<Row<Route>>[] = [
  {
    title: 'Hosts and paths',
    style: 'wide',
    cell: ({ hosts, paths, notServed }) => (
      <>
        {' '}
        <span class="mono">
          <Wrapping text={some(hosts)} />{' '}
          <span class="muted block">
            <Wrapping text={some(paths)} />
          </span>
        </span>
        {notServed !== undefined && <span class="problem">Not served: {notServed}</span>}
      </>
    ),
  },
  {
    title: 'Backends',
    style: 'text',
    cell: ({ backends }) => (
      <Wrapping
        text={some(
          backends.map((id) => partsOf(id).name),
          1,
        )}
      />
    ),
  },
  ...TRAFFIC_COLUMNS,
  {
    title: 'Hit ratio',
    style: 'number',
    cell: ({ recent, isCached }) =>
      isCached ? orDash(hitRatio(recent), percentText) : <span class="muted">off</span>,
  },
  {
    title: 'Since start',
    style: 'number',
    cell: ({ total }) => orDash(total.requests || undefined, numberText),
  },
];

function some(items: readonly string[], most = 2): string {
  return items.slice(0, most).join(', ') + (items.length > most ? ` +${items.length - most}` : '');
}

export interface RoutesProps {
  readonly overview: Overview;
  readonly traffic: TrafficById | undefined;
  readonly query: URLSearchParams;
}

export function RoutesView(props: RoutesProps): VNode {
  return (
    <>
      <h1>Routes</h1>
      <RouteList {...props} />
    </>
  );
}

/** All routes, or only those with the given `ids`. */
export function RouteList({
  overview,
  traffic,
  query,
  ids,
}: RoutesProps & { readonly ids?: readonly string[] }): VNode {
  // A route that is rejected adds a problem, but no revision.
  const version = `${overview.revision} ${overview.problemCount}`;
  const { data: served, error } = useJson<readonly RouteSummary[]>('routes', undefined, version);
  const routes = useMemo(() => listed(served ?? []), [served]);
  const search = query.get('search')?.trim() ?? '';
  const url = pastedUrl(search);
  const { shown, explained, ids: selected, isSearching } = useUrlSearch(search, version);
  // A host without a scheme and a path also stands for all routes that name it.
  const texts = url && !search.includes('/') ? [search, url.hostname] : [];
  const found = url && [...new Set([...selected, ...texts.flatMap((text) => withText(routes, text))])];
  return (
    <>
      <Failure error={error} />
      {served && (
        <ObjectList
          noun={['route', 'routes']}
          items={ids ? routes.filter(({ id }) => ids.includes(id)) : routes}
          columns={COLUMNS}
          empty="No routes yet. Attach an HTTPRoute to a Gateway, or create an Ingress."
          overview={overview}
          traffic={traffic}
          query={query}
          searchHint="A URL, or text in the list"
          found={found}
          isSearching={isSearching}
        >
          <Failure error={explained.error} />
          {explained.data && <Outcome explanation={explained.data} url={shown} />}
          {search.startsWith('/') && (
            <p class="muted">To find the route that serves a path, enter the whole URL.</p>
          )}
        </ObjectList>
      )}
    </>
  );
}

/** Without a scheme, the text stands for both. HTTPS comes first if no backend gets the request over HTTP. */
function useUrlSearch(search: string, version: string) {
  const url = pastedUrl(search) && search;
  const secureUrl = url?.includes('://') === false ? `https://${url}` : undefined;
  const typed = useExplanation(url, version);
  const secure = useExplanation(secureUrl, version);
  const hasSecureRoute = secure.data?.answers?.some(({ routeId }) => routeId !== undefined) === true;
  const prefersSecure = hasSecureRoute && typed.data !== undefined && !isForwarded(typed.data);
  const [ofTyped, ofSecure] = [routesOf(typed.data), hasSecureRoute ? routesOf(secure.data) : []];
  return {
    ...(prefersSecure
      ? { shown: `https://${search}`, explained: secure }
      : { shown: search, explained: typed }),
    ids: prefersSecure ? [...ofSecure, ...ofTyped] : [...ofTyped, ...ofSecure],
    isSearching: url !== undefined && [typed, secure].some(({ freshness }) => freshness === 'starting'),
  };
}

function isForwarded({ answers = [] }: Explanation): boolean {
  return answers.some(({ routeId, response }) => routeId !== undefined && !response);
}

/** The routes that get the request, and then those of its host whose problems may be the reason for the result. */
function routesOf({ answers = [], problems = [] }: Explanation = {}): readonly string[] {
  return [
    ...answers.flatMap(({ routeId }) => routeId ?? []),
    ...[...problems, ...answers.flatMap((answer) => answer.problems ?? [])].map(({ subject }) => subject),
  ];
}

function Outcome({
  explanation: { request, problem, answers = [] },
  url,
}: {
  explanation: Explanation;
  url: string;
}): VNode {
  return (
    <p class="notice" aria-label="Outcome">
      {request && (
        <b class="mono">
          <Wrapping text={requestText(request)} />{' '}
        </b>
      )}
      {problem ?? [...new Set(answers.map(({ summary }) => summary))].join(' ')}{' '}
      <a href={`#/explain?${new URLSearchParams({ url }).toString()}`}>Explain the request</a>
    </p>
  );
}

function listed(routes: readonly RouteSummary[]): readonly Route[] {
  return routes.map((route) => ({
    ...route,
    terms: [...route.hosts, ...route.paths, ...route.backends.map(labelOf)],
  }));
}
