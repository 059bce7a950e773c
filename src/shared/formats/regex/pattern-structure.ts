/** What the text of an RE2 pattern shows without compiling it. */

/** An escape, a character class, the opening of a group, a change of flags, a count, or one character. */
const TOKEN =
  /\\[pPx]\{[^}]*\}|\\[pP].|\\x..|\\.|\{\d+(?:,\d*)?\}|\[\^?\]?(?:\[:\^?[a-z]{1,8}:\]|\\.|[^\\\]])*\]?|\((?:\?(?:[a-zA-Z-]*[:)]|P?<\w+>|<?[=!]))?|./gs;
const LITERAL = /^(?:[\w/~%@:,;=!&'-]|\\\W)$/;
const PLAIN_GROUP = /^\((?:\?:|\?P?<\w+>)?$/;
const FLAGS = /^\(\?[a-zA-Z-]+[:)]$/;
const MAY_OMIT = /^[*?{]/;

interface Start {
  readonly text: string;
  /** That part of the pattern matches nothing else, so the text can continue behind it. */
  readonly isWhole: boolean;
}

const UNKNOWN: Start = { text: '', isWhole: false };

export function tokensOf(pattern: string): readonly string[] {
  return pattern.match(TOKEN) ?? [];
}

/**
 * A text with which everything starts that a whole-text pattern matches.
 *
 * @param ignoresCase the caller compares without case, so flags such as `(?i)` do not end the text.
 * @example
 * // in:  (/admin/login|/admin/logout).*   out: /admin/log
 */
export function literalStartOf(pattern: string, ignoresCase = false): string {
  // Quoted text can hide parentheses.
  if (pattern.includes('\\Q')) return '';
  const tokens = tokensOf(pattern);
  let at = 0;
  let isCaseKnown = true;

  function readChoice(): Start {
    let start = readSequence();
    while (tokens[at] === '|') {
      at++;
      start = { text: commonStart(start.text, readSequence().text), isWhole: false };
    }
    return start;
  }

  function readSequence(): Start {
    let text = '';
    let isWhole = true;
    while (at < tokens.length && tokens[at] !== '|' && tokens[at] !== ')') {
      const item = readItem();
      if (isWhole && !MAY_OMIT.test(tokens[at] ?? '')) text += item.text;
      isWhole &&= item.isWhole;
    }
    return { text, isWhole };
  }

  function readItem(): Start {
    const token = tokens[at++] ?? '';
    const hasFlags = FLAGS.test(token);
    if (hasFlags && !ignoresCase) isCaseKnown = false;
    if (token === '^' || (hasFlags && token.endsWith(')'))) return { text: '', isWhole: true };
    if (!token.startsWith('('))
      return isCaseKnown && LITERAL.test(token) ? { text: token.slice(-1), isWhole: true } : UNKNOWN;
    const inner = readChoice();
    at++;
    return hasFlags || PLAIN_GROUP.test(token) ? inner : UNKNOWN;
  }

  return readChoice().text;
}

function commonStart(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}

/** Replaces each escape and each character class with `_`, so that the remaining parentheses and bars are operators. */
export function structureOf(pattern: string): string {
  const plain = pattern.replace(/\\./g, '_').replace(/\[:\^?[a-z]{1,8}:\]/g, '_');
  let structure = '';
  for (let index = 0; index < plain.length; index++) {
    const character = plain.charAt(index);
    // The first member of a class may be a closing bracket.
    const end = character === '[' ? plain.indexOf(']', index + (plain[index + 1] === '^' ? 3 : 2)) : -1;
    structure += end < 0 ? character : '_';
    index = Math.max(index, end);
  }
  return structure;
}

export function hasTopLevelAlternatives(structure: string): boolean {
  let depth = 0;
  for (const character of structure) {
    if (character === '(') depth++;
    else if (character === ')') depth--;
    else if (character === '|' && depth === 0) return true;
  }
  return false;
}
