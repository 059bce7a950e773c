import type { SchemaNode } from './schema-node.js';

/** The schema as the versions before v1 had it: `requiredSince` did not count yet. The same when that is nothing. */
export function beforeV1(node: SchemaNode): SchemaNode {
  if (!node.properties) return node;
  const properties = Object.entries(node.properties);
  const older = properties.map(([name, child]): [string, SchemaNode] => [
    name,
    child.requiredSince === undefined ? beforeV1(child) : { ...child, minItems: 0, default: child.absent },
  ]);
  const isSame = older.every(([, child], index) => child === properties[index]?.[1]);
  return isSame ? node : { ...node, properties: Object.fromEntries(older) };
}

export function isBeforeV1(apiVersion: unknown): boolean {
  return typeof apiVersion === 'string' && /\/v\d+(alpha|beta)\d+$/.test(apiVersion);
}
