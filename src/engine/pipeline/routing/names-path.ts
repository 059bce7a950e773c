/**
 * Tells a regular expression that is a deliberate exception to a protected path from one that only happens to match it.
 *
 * An exception spells the path out. To test that, a line feed marks each letter of the protected path in the request, and
 * the expression is recompiled so that only its literal characters can consume a mark.
 */
import { foldCase } from '../../../shared/formats/http/path-readings.js';
import { literalStartOf, structureOf, tokensOf } from '../../../shared/formats/regex/pattern-structure.js';
import type { PathMatch } from '../../../shared/ir/http.js';
import { perObject } from '../../../shared/util/lazy.js';
import { compilePattern } from './pattern.js';

/** A number after a letter needs no mark, so that `v[0-9]+` spells out `v1`. */
const MARKED = /[a-z][\d.]*|\d/gi;
/** A letter, a digit, punctuation that stands for itself, or a class such as `[Aa]`. */
const LITERAL = /^(?:[\w~%@:,;=!&'-]|\\\W|\[([a-z])\1\])$/i;

export function isExpression({ type, isText }: PathMatch): boolean {
  return type === 'regex' && isText !== true;
}

/** The text with which every path of a match begins. */
const startOf = perObject((match: PathMatch): string =>
  isExpression(match) ? literalStartOf(match.value, true) : match.value,
);

/** A prefix, or the literal start of a pattern, without a final slash. */
export function literalPathOf(match: PathMatch): string {
  return startOf(match).replace(/\/$/, '');
}

/** Whether a pattern begins with the literal path of `other`. Every pattern does so for `/`. */
export function startsWithPathOf(pattern: PathMatch, other: PathMatch): boolean {
  return foldCase(startOf(pattern)).startsWith(foldCase(literalPathOf(other)));
}

/**
 * Whether a pattern spells out every segment of the path that `other` protects.
 *
 * @param path of a request that matches both.
 * @example
 * // `/api/v[0-9]+/login` names `/api/v1`, and `/(en|de)/login` names `/en`. `/[^/]+/api/.+` does not name `/internal/api`.
 */
export function namesPath(pattern: PathMatch, other: PathMatch, path: string): boolean {
  if (!isExpression(other) && startsWithPathOf(pattern, other)) return true;
  const marked = withProtectedPathMarked(other, path);
  return marked === path || markReader(pattern).test(marked);
}

/** Marks the literal path of `match`, and the other leading segments that it spells out if it is an expression. */
function withProtectedPathMarked(match: PathMatch, path: string): string {
  const segments = path.split('/');
  const literal = literalPathOf(match).split('/');
  const isSpelledOut = (segment: string, index: number): boolean => {
    if (!isExpression(match) || index >= leadingSegmentsOf(match).length) return false;
    const marked = segments.with(index, mark(segment)).join('/');
    const toggled = marked.endsWith('/') ? marked.slice(0, -1) : `${marked}/`;
    return [marked, toggled].some((one) => foldingMarkReader(match).test(one));
  };
  return segments
    .map((segment, index) => {
      if (index < literal.length - 1 || isSpelledOut(segment, index)) return mark(segment);
      const length = literal[index]?.length ?? 0;
      return mark(segment.slice(0, length)) + segment.slice(length);
    })
    .join('/');
}

/** In a segment without a letter or digit, such as `_`, every character is marked. */
function mark(text: string): string {
  return text.replace(/[a-z\d]/i.test(text) ? MARKED : /./g, '\n$&');
}

/** The structure of an expression before its first `.*` or `.+`, by segment. */
const leadingSegmentsOf = perObject(({ value }: PathMatch): readonly string[] => {
  const [leading = ''] = structureOf(value.replaceAll('\\/', '/')).split(/\.[*+]/, 1);
  return leading.split('/');
});

const markReader = perObject(({ value }: PathMatch) => compilePattern(readingMarks(value)));
const foldingMarkReader = perObject(({ value }: PathMatch) => compilePattern(`(?i:${readingMarks(value)})`));

function readingMarks(pattern: string): string {
  return tokensOf(pattern)
    .map((token) => {
      if (LITERAL.test(token)) return `(?:\\n?${token})`;
      if (token.startsWith('[^')) return `[^\\n${token.slice(2).replace(/^[-\]]/, '\\$&')}`;
      const isWildcard = token === '.' || (/^[[\\]/.test(token) && compilePattern(token).test('\n'));
      return isWildcard ? '[^\\n]' : token;
    })
    .join('');
}
