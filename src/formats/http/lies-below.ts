import { textPrefixOf } from './text-prefix.js';

/** Whether the value of a path match is this path or lies below it. Of regular expressions only those without alternatives do. */
export function liesBelow(match: string, path: string): boolean {
  const written = textPrefixOf(match) ?? /^\(\?i:(.*)\)\.\*$/.exec(match)?.[1] ?? match;
  return !written.includes('|') && `${written}/`.startsWith(path.endsWith('/') ? path : `${path}/`);
}
