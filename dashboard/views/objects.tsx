/** The lists of Gateways, backends and policies, and the page of one such object. */
import { Fragment, type VNode } from 'preact';
import { useMemo } from 'preact/hooks';

import { labelOf } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import type { ObjectSummary, RelatedObjects } from '../../src/operations/management/api/routes.js';
import { type Listed, ObjectList, type Row, TRAFFIC_COLUMNS } from '../components/object-list.js';
import { Card, type Column, Empty, Failure, ObjectNames, Settings, Wrapping } from '../components/parts.js';
import { ProblemList } from '../components/problem-list.js';
import { QueueTable } from '../components/queue-table.js';
import { TrafficCharts } from '../components/traffic-charts.js';
import type { Location } from '../data/location.js';
import type { Theme } from '../data/theme.js';
import { useJson } from '../data/use-polling.js';
import { carriesRequests, type TrafficById } from '../data/use-traffic.js';
import { RouteList, type RoutesProps } from './routes.js';

/** The states of endpoints change without a new revision. */
const REFRESH_MS = 10_000;

const KINDS = {
  gateways: { title: 'Gateways', noun: ['Gateway', 'Gateways'], settings: 'Listeners', related: 'Routes' },
  backends: { title: 'Backends', noun: ['backend', 'backends'], settings: 'Endpoints', related: 'Routes' },
  policies: { title: 'Policies', noun: ['policy', 'policies'], settings: 'Settings', related: 'Targets' },
} as const;

interface ObjectsProps {
  readonly kind: keyof RelatedObjects;
  readonly location: Location;
  readonly overview: Overview;
  readonly theme: Theme;
  readonly traffic: TrafficById | undefined;
}

export function ObjectsView({ kind, location, overview, traffic, theme }: ObjectsProps): VNode {
  const { id, query } = location;
  const { data, error } = useJson<Partial<RelatedObjects>>(
    'routes?view=objects',
    REFRESH_MS,
    overview.revision,
  );
  const items = useMemo(
    () => (data?.[kind] ?? []).map(listed).sort((a, b) => a.id.localeCompare(b.id)),
    [data, kind],
  );
  const { title, noun, settings, related } = KINDS[kind];
  const columns: readonly Column<Row<ObjectSummary & Listed>>[] = [
    {
      title: settings,
      style: 'wide',
      cell: (row) =>
        row.settings.length === 0 ? <span class="muted">None</span> : <Settings settings={row.settings} />,
    },
    {
      title: related,
      style: 'text',
      cell: (row) => <ObjectNames ids={row.related} total={row.relatedCount} />,
    },
    ...(kind === 'backends' ? TRAFFIC_COLUMNS : []),
  ];
  // A Service stands for all of its ports.
  const isSelected = (other: string): boolean => `${other}/`.startsWith(`${id}/`);
  const selected = items.filter((item) => isSelected(item.id));
  const problems = overview.problems.filter(({ subject }) => isSelected(subject));
  return (
    <>
      <h1>{id ? <Wrapping text={labelOf(id)} /> : title}</h1>
      <Failure error={error} />
      {problems.length > 0 && <ProblemList problems={problems} total={problems.length} />}
      {data && id && selected.length === 0 && <Empty>The gateway does not use this {noun[0]}.</Empty>}
      {kind === 'backends' && <QueueTable traffic={traffic} id={id} />}
      {selected.map((item) => (
        <Fragment key={item.id}>
          <Details item={item} kind={kind} id={id} />
          {kind === 'backends' && !item.isStream && (
            <TrafficCharts id={item.id} traffic={traffic} theme={theme} />
          )}
          {kind === 'gateways' && <GatewayRoutes gateway={item} {...{ overview, traffic, query }} />}
        </Fragment>
      ))}
      {data && !id && (
        <ObjectList
          noun={noun}
          items={items}
          columns={columns}
          empty={`No ${noun[1]} yet.`}
          overview={overview}
          traffic={kind === 'backends' ? traffic : undefined}
          query={query}
        />
      )}
    </>
  );
}

function Details({ item, kind, id }: { item: ObjectSummary; kind: keyof RelatedObjects; id: string }): VNode {
  const { settings, related } = KINDS[kind];
  return (
    <div class="columns">
      <Card title={settings} hint={item.id === id ? '' : labelOf(item.id)}>
        {item.settings.length === 0 ? <p class="muted">None</p> : <Settings settings={item.settings} />}
      </Card>
      {kind !== 'gateways' && (
        <Card title={related}>
          {item.relatedCount === 0 ? (
            <p class="muted">None</p>
          ) : (
            <ObjectNames ids={item.related} total={item.relatedCount} />
          )}
        </Card>
      )}
    </div>
  );
}

/** The routes of a Gateway with their health and traffic, failing ones first. */
function GatewayRoutes({
  gateway: { related, relatedCount },
  ...props
}: { readonly gateway: ObjectSummary } & RoutesProps): VNode {
  return (
    <>
      <h2>Routes</h2>
      {relatedCount > related.length && (
        <p class="notice">
          These are {related.length} of {relatedCount.toLocaleString('en')} routes.{' '}
          <a href="#/routes">See all routes.</a>
        </p>
      )}
      <RouteList {...props} ids={related} />
    </>
  );
}

function listed(object: ObjectSummary): ObjectSummary & Listed {
  const settings = object.settings.flatMap(({ name, value }) => [name, value]);
  const isStream = object.related.length > 0 && !object.related.some(carriesRequests);
  return { ...object, isStream, terms: [...settings, ...object.related.map(labelOf)] };
}
