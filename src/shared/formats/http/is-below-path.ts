import { textPrefixOf } from './text-prefix.js';

/**
 * Whether the value of a path match equals this path or is below it. A regular expression qualifies only if
 * it has no alternatives.
 */
export function isBelowPath(match: string, path: string): boolean {
  const written = textPrefixOf(match) ?? /^\(\?i:(.*)\)\.\*$/.exec(match)?.[1] ?? match;
  return !written.includes('|') && `${written}/`.startsWith(path.endsWith('/') ? path : `${path}/`);
}
