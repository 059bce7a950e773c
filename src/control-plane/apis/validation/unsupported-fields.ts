import { fieldPath, itemPath } from './field-problem.js';
import { propertyOf, valuesOf, type SchemaNode } from './schema-node.js';

/** Paths, within a value, of fields that a schema does not describe. Those that are `null` are absent. */
type Finder = (value: unknown) => readonly string[];

const NONE: readonly string[] = [];

/**
 * Finds the fields in the `spec` of an object that a newer API server accepted and this version does not
 * know. Core API kinds are exempt: only a few of their fields are read, and the rest belong to other
 * controllers.
 */
export function compileUnsupportedFields(schema: SchemaNode): Finder {
  const spec = propertyOf(schema, 'spec');
  const isCore = propertyOf(schema, 'apiVersion')?.default === 'v1';
  if (!spec || isCore) return () => NONE;
  return findInFields(new Map([['spec', compile(spec)]]), 'others may be there');
}

/** Undefined for a schema without fields. A path is made only for what is found, which is hardly ever anything. */
function compile(node: SchemaNode): Finder | undefined {
  if (node.properties) {
    const known = Object.entries(node.properties).map(([name, child]) => [name, compile(child)] as const);
    const unread = (node.unread ?? []).map((name) => [name, undefined] as const);
    return findInFields(new Map([...known, ...unread]), 'others are unknown');
  }
  const inside = node.items ?? valuesOf(node);
  const find = inside && compile(inside);
  if (!find) return undefined;
  const pathOf = node.items
    ? (key: string) => itemPath('', Number(key))
    : (key: string) => fieldPath('', key);
  return (value) => entriesOf(value).flatMap(([key, item]) => below(pathOf(key), find(item)));
}

function findInFields(
  fields: ReadonlyMap<string, Finder | undefined>,
  rest: 'others are unknown' | 'others may be there',
): Finder {
  const unknown = rest === 'others are unknown' ? [''] : NONE;
  return (value) => {
    let found = NONE;
    for (const [name, item] of entriesOf(value)) {
      if (item === null || item === undefined) continue;
      const inside = fields.has(name) ? (fields.get(name)?.(item) ?? NONE) : unknown;
      if (inside.length > 0) found = [...found, ...below(fieldPath('', name), inside)];
    }
    return found;
  };
}

function below(path: string, inside: readonly string[]): readonly string[] {
  return inside.map((rest) => (rest === '' || rest.startsWith('[') ? `${path}${rest}` : `${path}.${rest}`));
}

function entriesOf(value: unknown): readonly (readonly [string, unknown])[] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}
