/** The chart's values.schema.json. It is derived from values.yaml with its comments, and from the schema of the configuration file. */
import { readFileSync } from 'node:fs';

import { isMap, isScalar, parseDocument, type Scalar } from 'yaml';

import { configurationSchema } from '../schemas/configuration-schema.js';
import { closedObject, type JsonSchema } from '../schemas/json-schema.js';

const TEXT_OR_NUMBER = { type: ['string', 'number', 'null'] };
const PORT = { type: ['integer', 'null'], minimum: 1, maximum: 65_535 };

/** Values whose default does not show what they accept. */
const SPECIAL: Readonly<Record<string, JsonSchema>> = {
  'image.tag': TEXT_OR_NUMBER,
  'image.pullPolicy': { enum: ['Always', 'IfNotPresent', 'Never'] },
  kind: { enum: ['Deployment', 'DaemonSet', 'StatefulSet'] },
  'service.type': { enum: ['LoadBalancer', 'NodePort', 'ClusterIP'] },
  'service.externalTrafficPolicy': { enum: ['', 'Cluster', 'Local'] },
  'service.ipFamilyPolicy': { enum: ['', 'SingleStack', 'PreferDualStack', 'RequireDualStack'] },
  'service.nodePorts': closedObject({ http: PORT, https: PORT }),
  'service.targetPorts': closedObject({ http: PORT, https: PORT }),
  resources: closedObject({ requests: {}, limits: {}, claims: {} }),
  terminationGracePeriodSeconds: { type: ['integer', 'null'], minimum: 1 },
  minReadySeconds: { type: ['integer', 'null'], minimum: 0 },
  'diskCache.maxSize': TEXT_OR_NUMBER,
  'podDisruptionBudget.minAvailable': TEXT_OR_NUMBER,
  config: configurationSchema(),
};

const OF_PARENT_CHARTS = `
# Values that a parent chart passes to all its dependencies. They have no effect here.
global: {}
# For the condition of a parent chart's dependency. It has no effect here.
enabled: true
`;

export function valuesSchema(): string {
  const values = parseDocument(`${readFileSync('config/chart/values.yaml', 'utf8')}${OF_PARENT_CHARTS}`);
  const schema = schemaOfValue(values.contents, '');
  return `${JSON.stringify(schema, undefined, 2)}\n`;
}

/** An empty map accepts any keys; a map with defaults accepts only those. */
function schemaOfValue(node: unknown, path: string): JsonSchema {
  const special = SPECIAL[path];
  if (special) return special;
  if (isScalar(node)) return { type: [typeof node.value, 'null'] };
  if (!isMap<Scalar<string>>(node)) return { type: ['array', 'null'] };
  if (node.items.length === 0) return { type: ['object', 'null'] };
  const members = node.items.map(({ key, value }, index) => {
    // The parser attaches the comment above a nested map's first key to the map.
    const comment = key.commentBefore ?? (index === 0 ? node.commentBefore : undefined);
    const schema = schemaOfValue(value, path === '' ? key.value : `${path}.${key.value}`);
    return [
      key.value,
      { ...(comment && { description: comment.replaceAll('\n', '').trim() }), ...schema },
    ] as const;
  });
  return closedObject(Object.fromEntries(members));
}
