import { constantsOf, valuesOf, type SchemaNode } from '../../src/apis/validation/schema-node.js';

interface FieldRow {
  readonly path: string;
  readonly value: string;
  readonly meaning: string;
}

/** Returns a row for each leaf field of a schema, in schema order. Fields of list items are written as `list[].field`. */
export function fieldRows(node: SchemaNode, path = ''): readonly FieldRow[] {
  const row = { path, value: valueOf(node), meaning: (node.description ?? '').replaceAll('|', '\\|') };
  if (node.items?.properties) return [row, ...fieldRows(node.items, `${path}[]`)];
  const fields = Object.entries(node.properties ?? {});
  if (fields.length === 0) return [row];
  return fields.flatMap(([name, child]) => fieldRows(child, path === '' ? name : `${path}.${name}`));
}

function valueOf(node: SchemaNode): string {
  const constants = constantsOf(node);
  if (constants) return constants.map((value) => `\`${value}\``).join(', ');
  const values = valuesOf(node);
  if (values) return `map of ${valueOf(values)}`;
  return node.items ? `list of ${valueOf(node.items)}` : plainValueOf(node);
}

function plainValueOf({ type, form, minimum, maximum }: SchemaNode): string {
  if (minimum !== undefined && maximum !== undefined) return `${minimum} to ${maximum}`;
  if (type === 'boolean') return '`true`, `false`';
  if (type === 'integer') return 'integer';
  if (type === 'object') return 'object';
  // "a duration with a unit such as …"
  const [, word] = /^a (duration|size)\b/.exec(form ?? '') ?? [];
  return word ?? 'string';
}
