/** One change of the header fields of a message. */
export interface HeaderEdit {
  readonly operation: 'set' | 'append' | 'remove';
  readonly name: string;
  /** Absent for `remove`. */
  readonly value?: string;
}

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
function isFieldValue(value: string): boolean {
  return !/[\u0000-\u0008\u000a-\u001f\u007f]/.test(value);
}

export function toEdits(map: HeaderMap): readonly HeaderEdit[] {
  return sortedEdits(Object.entries(map).map(([key, value]) => toEdit(key, value)));
}

function toEdit(key: string, value: string): HeaderEdit {
  if (key.startsWith('-')) return { operation: 'remove', name: key.slice(1) };
  if (key.startsWith('+')) return { operation: 'append', name: key.slice(1), value };
  return { operation: 'set', name: key, value };
}

/**
 * The more specific changes after the less specific ones, folded to one for each name: what applying one after the other would
 * give.
 */
export function mergeEdits(
  base: readonly HeaderEdit[] | undefined,
  specific: readonly HeaderEdit[] | undefined,
): readonly HeaderEdit[] | undefined {
  if (!base || !specific) return specific ?? base;
  const byName = new Map(base.map((change) => [change.name.toLowerCase(), change]));
  for (const change of specific) {
    const name = change.name.toLowerCase();
    byName.set(name, foldEdit(byName.get(name), change));
  }
  return sortedEdits([...byName.values()]);
}

/** Appending to a set value sets both. Appending to a removed header sets only the new value. */
function foldEdit(before: HeaderEdit | undefined, change: HeaderEdit): HeaderEdit {
  if (change.operation !== 'append' || before === undefined) return change;
  if (before.operation === 'remove') return { ...change, operation: 'set' };
  return { ...before, value: `${before.value ?? ''}, ${change.value ?? ''}` };
}

function sortedEdits(changes: readonly HeaderEdit[]): readonly HeaderEdit[] {
  return [...changes].sort((a, b) => (a.name.toLowerCase() < b.name.toLowerCase() ? -1 : 1));
}
