import type { Fields } from '../../exchange/message/fields.js';

/**
 * What a backend lets pages of another origin do with its response, as a flat list of names and values. It depends on Origin,
 * so that is part of who asks.
 */
export function crossOriginFields(fields: Fields): readonly string[] {
  const found: string[] = [];
  fields.forEach((name, value) => {
    if (name.toLowerCase().startsWith('access-control-')) found.push(name, value);
  });
  return found;
}
