/** `name words;`, or `name words { … }`, whose content is a text. */
export interface Directive {
  readonly name: string;
  readonly words: readonly string[];
  readonly block?: string;
}

/** A comment, a text in quotes, a bare word, or a sign that ends something. */
const TOKEN =
  /\s*(?:(#[^\n]*)|"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|([;{}])|((?:\\[^]|\$\{\w+\}|[^\s;{}"'#\\])(?:\\[^]|\$\{\w+\}|[^\s;{}\\])*))/y;

/** Reads a chunk of a configuration of nginx; undefined when it is none. */
export function parseDirectives(text: string): readonly Directive[] | undefined {
  const directives: Directive[] = [];
  let words: string[] = [];
  for (let at = 0; text.slice(at).trim() !== '';) {
    const { word, sign, end } = tokenAt(text, at);
    at = end;
    if (word !== undefined) words.push(word);
    if (sign === undefined) continue;
    const [name, ...others] = words;
    if (name === undefined || sign === '}') return undefined;
    if (sign === '{') at = endOfBlock(text, end);
    directives.push({ name, words: others, ...(sign === '{' && { block: text.slice(end, at - 1) }) });
    words = [];
  }
  return words.length === 0 ? directives : undefined;
}

interface Token {
  readonly word?: string;
  readonly sign?: string;
  readonly end: number;
}

/** In the place of a sign. */
const UNREADABLE = [undefined, undefined, undefined, undefined, '}'];

/** What cannot be read is a `}`, which ends the reading wherever it stands. */
function tokenAt(text: string, at: number): Token {
  TOKEN.lastIndex = at;
  const found: readonly (string | undefined)[] = TOKEN.exec(text) ?? UNREADABLE;
  const [, comment, double, single, sign, bare] = found;
  const end = TOKEN.lastIndex === 0 ? text.length : TOKEN.lastIndex;
  if (sign !== undefined) return { sign, end };
  if (comment !== undefined) return { end };
  return { word: (double ?? single ?? bare ?? '').replace(/\\(["'\\;{}#\s])/g, '$1'), end };
}

/** Behind the `}` that belongs to a `{`, or the end of a text that has none. */
function endOfBlock(text: string, start: number): number {
  let depth = 1;
  let at = start;
  while (depth > 0 && at < text.length) {
    const { sign, end } = tokenAt(text, at);
    if (sign === '{') depth += 1;
    if (sign === '}') depth -= 1;
    at = end;
  }
  return at;
}
