import {
  constantsOf,
  valuesOf,
  type SchemaNode,
} from '../../src/control-plane/apis/validation/schema-node.js';

export interface FieldRow {
  readonly path: string;
  readonly value: string;
  readonly meaning: string;
  /** The field must be set if its parent is. */
  readonly isRequired: boolean;
}

/**
 * Returns a row for each field of a schema, in schema order. Fields of list items are written as `list[].field`.
 * `listed` has the path under which each set of fields was first listed.
 */
export function fieldRows(
  node: SchemaNode,
  prefix = '',
  listed = new Map<string, string>(),
): readonly FieldRow[] {
  return Object.entries(node.properties ?? {}).flatMap(([name, field]) =>
    rowsOf(field, { path: prefix + name, isRequired: requires(node, name) }, listed),
  );
}

function requires({ required = [], properties }: SchemaNode, name: string): boolean {
  return required.includes(name) && properties?.[name]?.default === undefined;
}

function rowsOf(
  field: SchemaNode,
  { path, isRequired }: Pick<FieldRow, 'path' | 'isRequired'>,
  listed: Map<string, string>,
): readonly FieldRow[] {
  const row = {
    path,
    isRequired,
    value: valueOf(field),
    meaning: (field.description ?? '').replaceAll('|', '\\|'),
  };
  const parent = field.items ?? field;
  const children = fieldRows(parent, field.items ? `${path}[].` : `${path}.`, listed);
  // The fields of a reference (name, namespace, port) need no rows of their own.
  if (children.every(({ meaning }) => meaning === '')) return [row];
  const content = JSON.stringify(parent.properties);
  const earlier = listed.get(content);
  if (earlier !== undefined)
    return [{ ...row, meaning: `${row.meaning} Its fields are those of ${earlier}.` }];
  listed.set(content, path);
  return [row, ...children];
}

function valueOf(node: SchemaNode): string {
  const constants = constantsOf(node);
  if (constants) return constants.map((value) => `\`${value}\``).join(', ');
  const values = valuesOf(node);
  if (values) return `map of ${valueOf(values)}`;
  const fields = Object.entries(node.properties ?? {});
  if (fields.length > 0 && fields.every(([, field]) => field.description === undefined))
    return `\`{${fields.map(([name]) => (requires(node, name) ? name : `${name}?`)).join(', ')}}\``;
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
