/** Turns a short description of a board into Grafana's dashboard JSON. */

export interface Board {
  readonly uid: string;
  readonly title: string;
  /** Its panels of routes and backends select by the variable `namespace`. */
  readonly hasNamespaces?: boolean;
  /** Single values, in one row at the top. */
  readonly stats: readonly Panel[];
  /** Time series, two to a row. */
  readonly charts: readonly Panel[];
}

export interface Panel {
  readonly title: string;
  readonly description: string;
  /** A Grafana unit id. */
  readonly unit: 'reqps' | 'ops' | 'percentunit' | 's' | 'dtdurations' | 'Bps' | 'bytes' | 'short';
  /** Legend → PromQL. */
  readonly queries: Readonly<Record<string, string>>;
}

const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const ANY_VALUES = {
  multi: true,
  includeAll: true,
  allValue: '.*',
  current: { text: 'All', value: '$__all' },
};
const NAMESPACE = {
  ...labelVariable('route_namespace', 'trickster_route_responses_total{job=~"$job"}'),
  ...ANY_VALUES,
  name: 'namespace',
};
const GRID_WIDTH = 24;
const STAT_HEIGHT = 4;
const CHART_HEIGHT = 8;

export function grafanaJson({ uid, title, hasNamespaces, stats, charts }: Board): string {
  const statWidth = GRID_WIDTH / stats.length;
  const half = GRID_WIDTH / 2;
  const panels = [
    ...stats.map((panel, i) => ({
      ...commonFields(panel, {}),
      type: 'stat',
      gridPos: { x: i * statWidth, y: 0, w: statWidth, h: STAT_HEIGHT },
      options: { reduceOptions: { calcs: ['lastNotNull'] }, colorMode: 'none', graphMode: 'area' },
    })),
    ...charts.map((panel, i) => ({
      ...commonFields(panel, { custom: { fillOpacity: 10, showPoints: 'never', axisSoftMin: 0 } }),
      type: 'timeseries',
      gridPos: { x: (i % 2) * half, y: STAT_HEIGHT + (i >> 1) * CHART_HEIGHT, w: half, h: CHART_HEIGHT },
      options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi' } },
    })),
  ];
  const dashboard = {
    uid,
    title,
    tags: ['trickster-gateway'],
    schemaVersion: 39,
    graphTooltip: 1,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    links: [{ type: 'dashboards', tags: ['trickster-gateway'], includeVars: true, keepTime: true }],
    templating: {
      list: [
        { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
        labelVariable('job', 'trickster_build_info'),
        { ...labelVariable('instance', 'trickster_build_info{job=~"$job"}'), ...ANY_VALUES },
        ...(hasNamespaces ? [NAMESPACE] : []),
      ],
    },
    panels: panels.map((panel, i) => ({ id: i + 1, ...panel })),
  };
  return `${JSON.stringify(dashboard, undefined, 2)}\n`;
}

function commonFields({ title, description, unit, queries }: Panel, defaults: object): object {
  return {
    title,
    description,
    datasource: DATASOURCE,
    fieldConfig: { defaults: { unit, ...defaults }, overrides: [] },
    targets: Object.entries(queries).map(([legendFormat, expr], i) => ({
      refId: String.fromCharCode(65 + i),
      expr,
      legendFormat,
    })),
  };
}

function labelVariable(name: string, series: string): object {
  return {
    name,
    type: 'query',
    datasource: DATASOURCE,
    query: `label_values(${series}, ${name})`,
    refresh: 2,
  };
}
