/** The chart's values.schema.json. It is derived from values.yaml and from the keys of the configuration file. */
import { readFileSync } from 'node:fs';

import { type TSchema, TypeGuard } from '@sinclair/typebox';
import { parse } from 'yaml';

import { OptionsSchema } from '../../src/options/schema.js';
import { isRecord } from '../../src/shared/util/is-record.js';

type JsonSchema = Readonly<Record<string, unknown>>;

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
  'diskCache.maxSize': TEXT_OR_NUMBER,
  'podDisruptionBudget.minAvailable': TEXT_OR_NUMBER,
  config: schemaOfOptions(OptionsSchema),
};

export function valuesSchema(): string {
  const values: unknown = parse(readFileSync('config/chart/values.yaml', 'utf8'));
  // A parent chart passes `global`, and usually switches its dependency with `enabled`.
  const schema = schemaOfValue({ ...(isRecord(values) && values), global: {}, enabled: true }, '');
  return `${JSON.stringify(schema, undefined, 2)}\n`;
}

/** An empty map accepts any keys; a map with defaults accepts only those. */
function schemaOfValue(value: unknown, path: string): JsonSchema {
  const special = SPECIAL[path];
  if (special) return special;
  if (Array.isArray(value)) return { type: ['array', 'null'] };
  if (!isRecord(value)) return { type: [typeof value, 'null'] };
  if (Object.keys(value).length === 0) return { type: ['object', 'null'] };
  const members = Object.entries(value).map(
    ([key, member]) => [key, schemaOfValue(member, path === '' ? key : `${path}.${key}`)] as const,
  );
  return closedObject(Object.fromEntries(members));
}

/** Only the names of keys are checked here. The gateway validates their values when it starts. */
function schemaOfOptions(schema: TSchema): JsonSchema {
  if (TypeGuard.IsObject(schema)) {
    const members = Object.entries(schema.properties).map(
      ([key, member]) => [key, schemaOfOptions(member)] as const,
    );
    return closedObject(Object.fromEntries(members));
  }
  if (TypeGuard.IsArray(schema)) return { items: schemaOfOptions(schema.items) };
  const [element] = TypeGuard.IsRecord(schema) ? Object.values(schema.patternProperties) : [];
  return element ? { additionalProperties: schemaOfOptions(element) } : {};
}

function closedObject(properties: Readonly<Record<string, JsonSchema>>): JsonSchema {
  return { additionalProperties: false, properties };
}
