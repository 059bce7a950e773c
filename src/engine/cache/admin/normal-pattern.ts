/** Stored URIs have one spelling (`normalTarget`), so the literal text of a purge's regular expression needs it too. */
import { normalTarget } from '../keys/normal-uri.js';

/** A character class, an escape of the URL, a UTF-8 character, an escape of the expression, or any other byte. */
const TOKENS =
  /\[\^?\]?(?:\[:\w+:\]|\\.|[^\\\]])*\]?|\\?%[\dA-Fa-f]{2}|\\?[\xc2-\xf4][\x80-\xbf]+|\\[pPx]\{\w*\}|\\.|./gs;
const QUANTIFIERS = ['*', '+', '?', '{'];
/** Without a backslash, these are operators of the expression. */
const OPERATORS = ['^', '{', '}'];
/** The start of a named group, whose angle brackets are no text. */
const GROUP_NAMES = /\(\?P?<\w+>/g;

/** Takes one character for each byte. Returns undefined if a class lists characters that are stored as several escapes. */
export function normalPattern(written: string): string | undefined {
  const tokens = written.replaceAll(GROUP_NAMES, '(').match(TOKENS) ?? [];
  if (tokens.some((token) => token.startsWith('[') && /[\x80-\xff]/.test(token))) return undefined;
  const pattern = tokens.map((token, at) => normalToken(token, tokens[at + 1] ?? '')).join('');
  // An escape such as `%d[01]` or `[%a-f0-9]+` may be meant for either case.
  const hasPartialEscape = tokens.some((token) => /^\\?%$|^\[.*%/s.test(token));
  return hasPartialEscape ? `(?i)${pattern}` : pattern;
}

function normalToken(token: string, next: string): string {
  if (token.startsWith('[') || OPERATORS.includes(token) || /^\\\w/.test(token)) return token;
  const text = token.replace(/^\\/, '');
  // It is escaped only in the query.
  if (text === "'" || text === '%27') return "(?:'|%27)";
  const normal = normalTarget(text);
  if (normal === text) return token;
  if (normal === '.') return '\\.';
  return QUANTIFIERS.includes(next) && !text.startsWith('%') ? `(?:${normal})` : normal;
}
