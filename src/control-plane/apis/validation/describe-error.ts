import { ValueErrorType, type ValueError } from '@sinclair/typebox/errors';

import { fieldPath, itemPath, type FieldProblem } from './field-problem.js';
import { constantsOf, type SchemaNode } from './schema-node.js';

/** Whether the values at fault may be shown: not those of Secrets. */
export type Shown = 'values' | 'no-values';

/** Describes the errors that TypeBox found, once per field path. */
export function describeErrors(
  errors: Iterable<ValueError>,
  root: unknown,
  shown: Shown,
): readonly FieldProblem[] {
  const problems = new Map<string, FieldProblem>();
  for (const error of errors) {
    const path = toFieldPath(error.path, root);
    if (problems.has(path)) continue;
    const message = describe(
      error,
      typeof error.value === 'string' && holdsHeaderValue(path) ? 'no-values' : shown,
    );
    const isRequired = error.type === ValueErrorType.ObjectRequiredProperty;
    problems.set(path, { path, message, ...(isRequired && { isRequired }) });
  }
  return [...problems.values()];
}

/** Header values are often credentials, and problems are shown on the management port. */
function holdsHeaderValue(path: string): boolean {
  const parts = path.toLowerCase().split(/[.[]/);
  const isOfHeaders = parts.some((part) => part.includes('header') || part.endsWith('rewriter'));
  return isOfHeaders && !['name', 'type'].includes(parts.at(-1) ?? '');
}

function describe({ type, schema, value }: ValueError, shown: Shown): string {
  const node: SchemaNode = schema;
  switch (type) {
    case ValueErrorType.ObjectRequiredProperty:
      return `is required${expectation(node)}`;
    case ValueErrorType.ArrayMinItems:
      return `must have at least ${plural(node.minItems, 'element')}`;
    case ValueErrorType.ArrayMaxItems:
      return `must have at most ${plural(node.maxItems, 'element')}`;
    case ValueErrorType.ObjectMaxProperties:
      return `must have at most ${plural(node.maxProperties, 'key')}`;
    case ValueErrorType.StringMinLength:
      return 'must not be empty';
    case ValueErrorType.StringMaxLength:
      return `must have at most ${plural(node.maxLength, 'character')}`;
    case ValueErrorType.IntegerMinimum:
    case ValueErrorType.IntegerMaximum:
      return `must be ${bounds(node.minimum, node.maximum)}${instead(value, shown)}`;
    case ValueErrorType.StringPattern:
      return `must be ${node.form ?? `of the form ${String(node.pattern)}`}${instead(value, shown)}`;
    default:
      return `must be ${expected(node)}${instead(value, shown)}${quoteHint(node, value)}`;
  }
}

/** Describes in words what a schema expects. */
function expected(node: SchemaNode): string {
  const constants = constantsOf(node);
  if (constants) return `one of ${constants.map((value) => String(value)).join(', ')}`;
  if (node.const !== undefined) return JSON.stringify(node.const);
  if (node.form !== undefined) return node.form;
  if (node.anyOf) return node.anyOf.map((option) => expected(option)).join(' or ');
  return NOUNS[node.type ?? ''] ?? 'something else';
}

const NOUNS: Readonly<Record<string, string>> = {
  object: 'a map',
  array: 'a list',
  string: 'a text',
  integer: 'a whole number',
  boolean: 'true or false',
};

function expectation(node: SchemaNode): string {
  const constants = constantsOf(node);
  if (constants) return `: ${expected(node)}`;
  return node.form === undefined ? '' : `: ${node.form}`;
}

function instead(value: unknown, shown: Shown): string {
  if (value === null) return ', not null';
  if (Array.isArray(value)) return ', not a list';
  if (typeof value === 'object') return ', not a map';
  if (shown === 'no-values') return typeof value === 'string' ? '' : `, not a ${typeof value}`;
  const text = value === undefined ? 'nothing' : JSON.stringify(value);
  return `, not ${text.length > 80 ? `${text.slice(0, 80)}…` : text}`;
}

/** YAML reads `on`, `8080` and `1.0` as something other than text. */
function quoteHint(node: SchemaNode, value: unknown): string {
  const scalar = typeof value === 'number' || typeof value === 'boolean';
  // `10` is no duration in quotes either.
  const fits = node.pattern === undefined || new RegExp(node.pattern).test(String(value));
  return node.type === 'string' && scalar && fits ? ' (put it in quotes)' : '';
}

function bounds(minimum: number | undefined, maximum: number | undefined): string {
  if (maximum === undefined) return `at least ${String(minimum)}`;
  return minimum === undefined ? `at most ${maximum}` : `from ${minimum} to ${maximum}`;
}

function plural(count: number | undefined, noun: string): string {
  return `${String(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/**
 * Converts an RFC 6901 pointer to a field path. Only the value shows whether a segment is an index or a key.
 */
function toFieldPath(pointer: string, root: unknown): string {
  let path = '';
  let value = root;
  for (const part of pointer.split('/').slice(1)) {
    const name = part.replaceAll('~1', '/').replaceAll('~0', '~');
    path = Array.isArray(value) ? itemPath(path, Number(name)) : fieldPath(path, name);
    value = typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
  }
  return path;
}
