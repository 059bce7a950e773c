import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { scopeTag } from '../stores/purge.js';

/** The headers that carry a response's tags. A purge by tag removes all responses with that tag. */
export const DEFAULT_TAG_FIELDS: readonly string[] = ['cache-tag', 'surrogate-key'];

const NO_TAGS: readonly string[] = [];

/** Tags are separated by spaces or commas. `\s` would also split at the byte 0xA0, which occurs within UTF-8 characters. */
export function tagsOf(fields: Fields, names: readonly string[]): readonly string[] {
  if (!names.some((name) => fields.has(name))) return NO_TAGS;
  const lines = names.flatMap((name) => fields.getAll(name));
  const tags = lines.flatMap((line) => line.split(/[ \t,]+/)).filter((tag) => tag !== '');
  return [...new Set(tags)];
}

/** Adds the tag by which PURGE and BAN requests recognize the responses of their policy. */
export function withScopeTag(tags: readonly string[], { purgeRequests }: CachePolicy): readonly string[] {
  return purgeRequests ? [...tags, scopeTag(purgeRequests.scope)] : tags;
}
