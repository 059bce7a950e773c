/**
 * What the Helm chart has in common with the manifests of config/: permissions, configuration and CRDs. They are
 * written into the chart from there, since a chart can hold no file of another folder.
 */
import { readdirSync, readFileSync } from 'node:fs';

import { parseAllDocuments, stringify } from 'yaml';

import { valuesSchema } from './values-schema.js';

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
      [`${CHART}/generated/${name}-rules.yaml`, HEADER + stringify({ rules: rulesOf(file) })] as const,
  );
  const definitions = readdirSync('crds')
    .filter((name) => name !== 'kustomization.yaml')
    .map((name) => [`${CHART}/crds/${name}`, HEADER + readFileSync(`crds/${name}`, 'utf8')] as const);
  const configuration = HEADER + readFileSync('config/manager/trickster-gateway.yaml', 'utf8');
  return new Map([
    ...rules,
    ...definitions,
    [`${CHART}/generated/trickster-gateway.yaml`, configuration],
    [`${CHART}/values.schema.json`, valuesSchema()],
  ]);
}

function rulesOf(file: string): unknown {
  const [role] = parseAllDocuments(readFileSync(file, 'utf8'));
  const parsed: unknown = role?.toJS();
  if (typeof parsed === 'object' && parsed !== null && 'rules' in parsed) return parsed.rules;
  throw new Error(`${file}: the first document has no rules`);
}
