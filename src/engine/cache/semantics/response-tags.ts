import type { Fields } from '../../exchange/message/fields.js';

/** Fields whose members name what a response shows, so that it can be purged with others by one of them. */
export const DEFAULT_TAG_FIELDS: readonly string[] = ['cache-tag', 'surrogate-key'];

const NO_TAGS: readonly string[] = [];

/** No tag has a space or comma in it: products separate them by the one or the other. */
export function tagsOf(fields: Fields, names: readonly string[]): readonly string[] {
  const lines = names.flatMap((name) => fields.getAll(name));
  if (lines.length === 0) return NO_TAGS;
  const tags = lines.flatMap((line) => line.split(/[\s,]+/)).filter((tag) => tag !== '');
  return [...new Set(tags)];
}
