/** Whether a field at any depth of a JSON value matches. */
export function someField(value: unknown, matches: (field: string, value: unknown) => boolean): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(([field, inner]) => matches(field, inner) || someField(inner, matches));
}
