/**
 * What the Helm chart has in common with the manifests of config/: permissions, configuration and CRDs. They are
 * written into the chart from there, since a chart can hold no file of another folder.
 */
import { readdirSync, readFileSync } from 'node:fs';

import { parseAllDocuments, stringify } from 'yaml';

import { isRecord } from '../../src/shared/util/is-record.js';
import { BOARDS } from '../monitoring/boards.js';
import { grafanaJson } from '../monitoring/grafana-json.js';
import { valuesSchema } from './values-schema.js';

const ALERTS = 'config/components/alerts/prometheus-rule.yaml';
const HTTPS_POLICY = 'config/manager/https-policy.yaml';
const CHART = 'config/chart';
const HEADER = '# Made by `make chart`; change config/ and crds/ instead.\n';

/** Rules of the first role in each file. */
const RULES = {
  read: 'config/rbac/cluster-role.yaml',
  status: 'config/rbac/status-role.yaml',
  'leader-election': 'config/rbac/leader-election-role.yaml',
  cluster: 'config/overlays/one-namespace/cluster-role.yaml',
};

/** Path → content. */
export function chartFiles(): ReadonlyMap<string, string> {
  const rules = Object.entries(RULES).map(
    ([name, file]) =>
      [
        `${CHART}/generated/${name}-rules.yaml`,
        HEADER + stringify({ rules: fieldOf(file, 'rules') }),
      ] as const,
  );
  const definitions = readdirSync('crds')
    .filter((name) => name !== 'kustomization.yaml')
    .map((name) => [`${CHART}/crds/${name}`, HEADER + readFileSync(`crds/${name}`, 'utf8')] as const);
  const configuration = HEADER + readFileSync('config/manager/trickster-gateway.yaml', 'utf8');
  return new Map([
    ...rules,
    ...definitions,
    ...boardFiles(),
    [`${CHART}/generated/user-roles.yaml`, HEADER + stringify(userRoles())],
    [`${CHART}/generated/alert-rules.yaml`, HEADER + stringify(fieldOf(ALERTS, 'spec'), { lineWidth: 0 })],
    [`${CHART}/generated/trickster-gateway.yaml`, configuration],
    [
      `${CHART}/generated/https-policy.yaml`,
      HEADER + stringify(fieldOf(HTTPS_POLICY, 'spec'), { lineWidth: 0 }),
    ],
    [`${CHART}/values.schema.json`, valuesSchema()],
  ]);
}

/** The labels and rules of each role for users, by the end of its name. */
function userRoles(): object {
  return Object.fromEntries(
    parseAllDocuments(readFileSync('config/rbac/user-roles.yaml', 'utf8')).map((role) => [
      String(role.getIn(['metadata', 'name'])).replace('trickster-gateway-', ''),
      { labels: role.getIn(['metadata', 'labels']), rules: role.get('rules') },
    ]),
  );
}

/** Neither kustomize nor Helm reads a file outside its own folder, so each gets a copy. */
function boardFiles(): readonly (readonly [string, string])[] {
  return BOARDS.flatMap((board) =>
    ['config/components/grafana-dashboards', `${CHART}/generated`].map(
      (folder) => [`${folder}/${board.uid}.json`, grafanaJson(board)] as const,
    ),
  );
}

function fieldOf(file: string, field: string): unknown {
  const [first] = parseAllDocuments(readFileSync(file, 'utf8'));
  const parsed: unknown = first?.toJS();
  if (isRecord(parsed) && field in parsed) return parsed[field];
  throw new Error(`${file}: the first document has no ${field}`);
}
