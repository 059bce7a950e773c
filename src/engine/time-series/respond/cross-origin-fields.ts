import type { Fields } from '../../pipeline/exchange/message/fields.js';

/**
 * The backend's CORS headers, as a flat list of names and values. They depend on Origin, so Origin is part of
 * the caller's identity.
 */
export function crossOriginFields(fields: Fields): readonly string[] {
  const found: string[] = [];
  fields.forEach((name, value) => {
    if (name.toLowerCase().startsWith('access-control-')) found.push(name, value);
  });
  return found;
}
