import type { Fields } from '../../engine/pipeline/exchange/message/fields.js';

/**
 * The value of a header that may occur only once. With two, the backend could use the one that was not
 * checked.
 */
export function onlyValue(fields: Fields, name: string): string | undefined {
  const values = fields.getAll(name);
  return values.length === 1 ? values[0] : undefined;
}
