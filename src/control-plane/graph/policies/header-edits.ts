import type { HeaderOperation } from '../../../shared/ir/cache-policy.js';

type HeaderMap = Readonly<Record<string, string>>;

/** Within one map a header appears once, across spellings and operators. What is wrong, or undefined. */
export function findBadEdit(map: HeaderMap): string | undefined {
  const seen = new Set<string>();
  for (const [key, value] of Object.entries(map)) {
    const { name } = toEdit(key, value);
    if (!isFieldName(name)) return `"${key}" is not a valid header name`;
    if (!isFieldValue(value)) return `the value of "${key}" contains a control character`;
    if (seen.has(name.toLowerCase())) return `"${name}" is listed more than once`;
    seen.add(name.toLowerCase());
  }
  return undefined;
}

/** RFC 9110 §5.1. */
export function isFieldName(name: string): boolean {
  return /^[A-Za-z0-9!#$%&'*+\-.^_`|~]+$/.test(name);
}

/** RFC 9110 §5.5. */
export function isFieldValue(value: string): boolean {
  return !/[\u0000-\u0008\u000a-\u001f\u007f]/.test(value);
}

export function toEdits(map: HeaderMap): readonly HeaderOperation[] {
  return sortedEdits(Object.entries(map).map(([key, value]) => toEdit(key, value)));
}

function toEdit(key: string, value: string): HeaderOperation {
  if (key.startsWith('-')) return { operation: 'remove', name: key.slice(1) };
  if (key.startsWith('+')) return { operation: 'append', name: key.slice(1), value };
  return { operation: 'set', name: key, value };
}

/**
 * The more specific changes after the less specific ones, folded to one for each name: what applying one after the other would
 * give.
 */
export function mergeEdits(
  base: readonly HeaderOperation[] | undefined,
  specific: readonly HeaderOperation[] | undefined,
): readonly HeaderOperation[] | undefined {
  if (!base || !specific) return specific ?? base;
  const byName = new Map(base.map((change) => [change.name.toLowerCase(), change]));
  for (const change of specific) {
    const name = change.name.toLowerCase();
    byName.set(name, foldEdit(byName.get(name), change));
  }
  return sortedEdits([...byName.values()]);
}

/** Appending to a set value sets both. Appending to a removed header sets only the new value. */
function foldEdit(before: HeaderOperation | undefined, change: HeaderOperation): HeaderOperation {
  if (change.operation !== 'append' || before === undefined) return change;
  if (before.operation === 'remove') return { ...change, operation: 'set' };
  return { ...before, value: `${before.value ?? ''}, ${change.value ?? ''}` };
}

function sortedEdits(changes: readonly HeaderOperation[]): readonly HeaderOperation[] {
  return [...changes].sort((a, b) => (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1));
}
