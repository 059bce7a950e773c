/** Recognises one kind of token in one pass. Returns where it ends, `start` if there is none, or {@link UNTERMINATED}. */
export type Scanner = (text: string, start: number) => number;

/** A token begins here but never ends. No other rule is tried, because each attempt would read the rest of the text again. */
export const UNTERMINATED = -1;

/** @param pattern a sticky pattern for short or simple tokens, such as names and operators. */
export function matching(pattern: RegExp): Scanner {
  return (text, start) => {
    pattern.lastIndex = start;
    return pattern.test(text) ? pattern.lastIndex : start;
  };
}

export const whitespace: Scanner = matching(/\s+/y);

export function lineComment(opening: string): Scanner {
  return (text, start) => {
    if (!text.startsWith(opening, start)) return start;
    const end = text.indexOf('\n', start);
    return end < 0 ? text.length : end;
  };
}

export function enclosed(opening: string, closing: string): Scanner {
  return (text, start) => {
    if (!text.startsWith(opening, start)) return start;
    const end = text.indexOf(closing, start + opening.length);
    return end < 0 ? UNTERMINATED : end + closing.length;
  };
}

interface QuoteRules {
  /** The characters that may follow a backslash; absent: any. */
  readonly escapes?: string;
  /** A sequence that must not occur unescaped, such as a line break. */
  readonly forbidden?: string;
  /** Two quotes in a row stand for one. */
  readonly isDoubled?: boolean;
}

/** A string with backslash escapes. */
export function quoted(quote: string, rules: QuoteRules = {}): Scanner {
  return (text, start) => {
    if (text[start] !== quote) return start;
    for (let at = start + 1; at < text.length; at++) {
      if (breaksRules(text, at, rules)) break;
      if (text[at] === '\\' || (rules.isDoubled === true && text[at] === quote && text[at + 1] === quote))
        at++;
      else if (text[at] === quote) return at + 1;
    }
    return UNTERMINATED;
  };
}

function breaksRules(text: string, at: number, { escapes, forbidden }: QuoteRules): boolean {
  if (forbidden !== undefined && text.startsWith(forbidden, at)) return true;
  return text[at] === '\\' && escapes?.includes(text.charAt(at + 1)) === false;
}

const slashed = quoted('/', { forbidden: '\n' });

/** `/…/` after `=~` or `!~`. Anywhere else a slash divides. */
export const regexLiteral: Scanner = (text, start) => {
  if (text[start] !== '/') return start;
  let end = start;
  while (end > 0 && /\s/.test(text.charAt(end - 1))) end--;
  return text.endsWith('=~', end) || text.endsWith('!~', end) ? slashed(text, start) : start;
};
