import type { Fields } from '../../exchange/message/fields.js';

/** The value of a field that may be there once: of two, the backend could take the one that nobody has looked at. */
export function onlyValue(fields: Fields, name: string): string | undefined {
  const values = fields.getAll(name);
  return values.length === 1 ? values[0] : undefined;
}
