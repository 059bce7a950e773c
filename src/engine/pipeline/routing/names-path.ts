/** Tells a regular expression that is a deliberate exception to a protected path from one that only happens to match it. */
import { foldCase } from '../../../shared/formats/http/path-readings.js';
import { literalStartOf } from '../../../shared/formats/regex/pattern-structure.js';
import type { PathMatch } from '../../../shared/ir/http.js';
import { perObject } from '../../../shared/util/lazy.js';
import { compilePattern } from './pattern.js';

/** The text with which every path of a match begins. */
const startOf = perObject(({ type, value, isText }: PathMatch): string =>
  type === 'regex' && !isText ? literalStartOf(value, true) : value,
);

const compiled = perObject(({ value }: PathMatch) => compilePattern(value));

/** Whether the text of a pattern spells out the path of `other`. Every pattern does so for `/`. */
export function startsWithPathOf(pattern: PathMatch, other: PathMatch): boolean {
  return foldCase(startOf(pattern)).startsWith(foldCase(protectedPathOf(other)));
}

/**
 * A pattern names the path of `other` if a change to any letter of that path's last segment ends its match.
 * Letters are changed one at a time, because a pattern for a file type depends on some letters of `/wp-login.php` too.
 *
 * @param path of a request that matches both.
 * @example
 * // `/api/v[0-9]+/login` names `/api/v1`, and `/(en|de)/login` names `/en`. `/[^/]+/x\.php` does not name `/admin`.
 */
export function namesPath(pattern: PathMatch, other: PathMatch, path: string): boolean {
  if (startsWithPathOf(pattern, other)) return true;
  const regex = compiled(pattern);
  const letters = lettersOfLastSegment(protectedPathOf(other), path);
  return (
    letters.length > 0 && !letters.some((at) => regex.test(withOtherLetter(path, at))) && regex.test(path)
  );
}

/** A prefix, or the literal start of a pattern. */
export function protectedPathOf(match: PathMatch): string {
  return startOf(match).replace(/\/$/, '');
}

/** Their positions in `path`, which begins with some spelling of `start`. The digits of an escape are no letters. */
function lettersOfLastSegment(start: string, path: string): readonly number[] {
  const segments = start.split('/');
  const begin = path.split('/', segments.length - 1).join('/').length + 1;
  const [segment = ''] = path.slice(begin, begin + (segments.at(-1)?.length ?? 0)).split('/', 1);
  return [...segment.matchAll(/%..|([a-z])/gi)].flatMap((found) => (found[1] ? begin + found.index : []));
}

/** A rare letter seldom makes another name that the pattern lists. It keeps the case, for classes such as `[a-z]`. */
function withOtherLetter(path: string, at: number): string {
  const letter = path.charAt(at);
  const other = letter.toLowerCase() === 'q' ? 'x' : 'q';
  return path.slice(0, at) + (letter < 'a' ? other.toUpperCase() : other) + path.slice(at + 1);
}
