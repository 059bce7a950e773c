/** Stored URIs have one spelling (`normalTarget`), so the literal text of a purge's regular expression needs it too. */
import { normalTarget } from '../keys/normal-uri.js';
import { matchesPattern, patternProblem } from '../stores/purge-pattern.js';

const TOKENS = new RegExp(
  [
    // Quoted text, the start of a named group or a lookbehind, and a repetition.
    /\\Q.*?(?:\\E|$)|\(\?(?:P?<\w+>|<[=!])|\{\d+(?:,\d*)?\}/,
    // A character class. The closing bracket is optional, so a match never fails and is never tried again.
    // eslint-disable-next-line regexp/no-super-linear-move -- see above
    /\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\\\]])*\]?/,
    // An escape of the URL, and a UTF-8 character.
    /\\?%[\dA-Fa-f]{2}|\\?[\xc2-\xf4][\x80-\xbf]+/,
    // An escape of the expression, and any other byte.
    /\\[pPx]\{\^?\w*\}|\\[pP]\w|\\x\w\w|\\[0-7]{3}|\\.|./,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gs',
);
const QUANTIFIER = /^(?:[*+?]|\{\d)/;
const OPERATOR = /^(?:\^|\(\?.+|\{\d.*)$/;
/** A class, or an escape such as `\s` or `\x20`. */
const CLASS = /^(?:\[|\\[dDsSwWpPx0-7])/;
const CODE_ABOVE_ASCII = /^\\(?:x(?:[89a-f]|\{0*(?:[89a-f]\w|[1-9a-f]\w{2,})\})|[2-7]\d\d)/i;
/** They are stored as the client sent them, with or without percent-encoding. */
const TWO_SPELLINGS = ["'", '[', ']'];
const ENCODED = [' ', '"', '<', '>', '\\', '^', '`', '{', '}', ...TWO_SPELLINGS];
const UNRESERVED = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~';

/** Takes one character for each byte. */
export function normalPattern(written: string): { readonly pattern: string } | string {
  const tokens = tokensOf(written).flatMap(unquote);
  if (tokens.some(isNonAsciiClass)) return 'a character class or code can name only ASCII characters';
  const operators = tokens.map((token) => (/^[\\[]/.test(token) ? '_' : token)).join('');
  if (/\(\?[msU]*i/.test(operators) && tokens.some(hasCase))
    return 'it can ignore the case only of ASCII letters';
  const pattern = tokens.map((token, at) => normalToken(token, tokens[at + 1] ?? '')).join('');
  // An escape such as `%d[01]` or `[%a-f0-9]+` may be meant for either case.
  const hasPartialEscape = tokens.some((token) => /^\\?%$|^\[.*%/s.test(token));
  return { pattern: hasPartialEscape ? `(?i)${pattern}` : pattern };
}

function tokensOf(text: string): readonly string[] {
  return text.match(TOKENS) ?? [];
}

function unquote(token: string): readonly string[] {
  if (!token.startsWith('\\Q')) return [token];
  const text = token.slice(2).replace(/\\E$/, '');
  return tokensOf(text.replaceAll(/[$()*+.?[\\\]^{|}-]/g, '\\$&'));
}

function isNonAsciiClass(token: string): boolean {
  if (token.startsWith('\\p'))
    return patternProblem(token) === undefined && !matches(token, `${UNRESERVED} $`);
  if (!token.startsWith('[')) return CODE_ABOVE_ASCII.test(token);
  const members = isBytewise(token) ? [] : tokensOf(token.slice(1).replaceAll('[', ''));
  return /[\x80-\xff]/.test(token) || members.some(isNonAsciiClass);
}

/** Whether the token is a letter outside ASCII with two cases, whose encodings have nothing in common. */
function hasCase(token: string): boolean {
  const text = Buffer.from(token, 'latin1').toString();
  return /[\x80-\xff]/.test(token) && text.toLowerCase() !== text.toUpperCase();
}

function normalToken(token: string, next: string): string {
  if (CLASS.test(token)) return normalClass(token);
  if (OPERATOR.test(token) || /^\\\w/.test(token)) return token;
  const text = token.replace(/^\\/, '');
  const normal = normalTarget(text);
  const twofold = TWO_SPELLINGS.find((one) => one === text || escapeOf(one) === normal);
  if (twofold !== undefined) return `(?:\\${twofold}|${escapeOf(twofold)})`;
  if (normal === text) return token;
  if (normal === '.') return '\\.';
  return QUANTIFIER.test(next) && !text.startsWith('%') ? `(?:${normal})` : normal;
}

/** Adds the escapes of its members. */
function normalClass(token: string): string {
  if (isBytewise(token)) return token;
  const escapes = ENCODED.filter((one) => matches(token, one)).map(escapeOf);
  return escapes.length === 0 ? token : `(?:${[token, ...escapes].join('|')})`;
}

/** A negated class, or one with `%`, applies to each character of an escape. An invalid class is left to the compiler. */
function isBytewise(token: string): boolean {
  return token.startsWith('[^') || patternProblem(token) !== undefined || matches(token, '%');
}

/** Whether a class matches one of the characters. */
function matches(token: string, characters: string): boolean {
  return matchesPattern(`^/.*${token}`, `http://host/${characters}`);
}

function escapeOf(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
}
