/** A token of PromQL, as far as it matters here. */
export interface Word {
  readonly type: 'name' | 'number' | 'sign';
  /** In lower case. */
  readonly text: string;
}

const SKIPPED = /(?:\s+|#[^\n]*)+/y;
// A double-quoted or single-quoted text has escapes, one in backquotes has none.
const TEXT = /"(?:[^"\\\n]|\\[^\n])*"|'(?:[^'\\\n]|\\[^\n])*'|`[^`]*`/y;
const TEXT_OR_COMMENT = new RegExp(`${TEXT.source}|#([^\\n]*)`, 'g');
const NUMBER = /(?:\d+(?:ms|[smhdwy]))+|0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/y;
const NAME = /[a-zA-Z_][\w:]*|:[\w:]*/y;
const SIGN = /[-+*/%^=!~<>(){}[\],@]/y;

/** The tokens of a query without its texts and comments; undefined when something in it is not known. */
export function promqlWords(query: string): readonly Word[] | undefined {
  const words: Word[] = [];
  let at = 0;
  const take = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    const found = pattern.exec(query)?.[0];
    at += found?.length ?? 0;
    return found;
  };
  for (;;) {
    take(SKIPPED);
    if (at >= query.length) return words;
    if (take(TEXT) !== undefined) continue;
    const word = toWord('number', take(NUMBER)) ?? toWord('name', take(NAME)) ?? toWord('sign', take(SIGN));
    if (!word) return undefined;
    words.push(word);
  }
}

/** Whatever stands in comments of a query. */
export function commentsOf(query: string): string {
  if (!query.includes('#')) return '';
  return [...query.matchAll(TEXT_OR_COMMENT)].map(([, comment = '']) => comment).join('\n');
}

function toWord(type: Word['type'], text: string | undefined): Word | undefined {
  return text === undefined ? undefined : { type, text: text.toLowerCase() };
}
