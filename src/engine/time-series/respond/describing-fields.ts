import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { ECHOED, REQUEST_ID } from '../../pipeline/exchange/message/request-id.js';

/** Clients need these headers to decode a body. */
const DECODING = new Set(['content-disposition', 'x-clickhouse-format', 'x-clickhouse-timezone']);

/**
 * The backend's headers that are stored with a result, as a flat list of names and values. The CORS headers among them
 * depend on Origin, so Origin is part of the caller's identity.
 */
export function describingFields(fields: Fields): readonly string[] {
  const found: string[] = [];
  fields.forEach((name, value) => {
    const lower = name.toLowerCase();
    if (lower.startsWith('access-control-') || DECODING.has(lower)) found.push(name, value);
    else if (lower === REQUEST_ID) found.push(REQUEST_ID, ECHOED);
  });
  return found;
}
