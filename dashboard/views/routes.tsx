import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';

import { labelOf, partsOf, percentText } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import type { RouteSummary } from '../../src/operations/management/api/routes.js';
import { type Listed, ObjectList, type Row, TRAFFIC_COLUMNS } from '../components/object-list.js';
import { type Column, Failure, Wrapping } from '../components/parts.js';
import { hitRatio, numberText, orDash } from '../data/numbers.js';
import { addressScore } from '../data/route-search.js';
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
          scoreOf={addressScore}
        />
      )}
    </>
  );
}

function listed(routes: readonly RouteSummary[]): readonly Route[] {
  return routes.map((route) => ({
    ...route,
    terms: [...route.hosts, ...route.paths, ...route.backends.map(labelOf)],
  }));
}
