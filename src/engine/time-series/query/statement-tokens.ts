/** A token of a query language, with the place where it stands in the statement. */
export interface Token {
  readonly type: 'name' | 'quoted' | 'text' | 'number' | 'duration' | 'regex' | 'sign';
  /** As it was written. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** What a token may look like (sticky patterns); the first that fits wins. `skipped` is space and comments. */
export type TokenRules = readonly (readonly [type: Token['type'] | 'skipped', pattern: RegExp])[];

/** The tokens of a statement; undefined when something in it fits no rule. */
export function tokensOf(statement: string, rules: TokenRules): readonly Token[] | undefined {
  const tokens: Token[] = [];
  let at = 0;
  while (at < statement.length) {
    const token = tokenAt(statement, at, rules);
    if (!token) return undefined;
    if (token.type !== 'skipped') tokens.push({ ...token, type: token.type });
    at = token.end;
  }
  return tokens;
}

/** Whatever stands between the tokens; '' when something in the statement fits no rule. */
export function commentsOf(statement: string, rules: TokenRules): string {
  const tokens = tokensOf(statement, rules) ?? [];
  const starts = [...tokens.map(({ start }) => start), statement.length];
  return starts.map((start, index) => statement.slice(tokens[index - 1]?.end ?? 0, start)).join('\n');
}

function tokenAt(
  statement: string,
  start: number,
  rules: TokenRules,
): (Omit<Token, 'type'> & { readonly type: Token['type'] | 'skipped' }) | undefined {
  for (const [type, pattern] of rules) {
    pattern.lastIndex = start;
    const text = pattern.exec(statement)?.[0];
    if (text !== undefined && text !== '') return { type, text, start, end: start + text.length };
  }
  return undefined;
}

/** A statement that is not understood, or whose buckets depend on the window. */
export class NotSplittable extends Error {
  /** Some words with hyphens. */
  readonly reason: string;

  /** @param reason may hold text of the statement. */
  constructor(reason: string) {
    super(reason);
    this.reason = reason.replace(/\W+/g, '-').slice(0, LONGEST_REASON);
  }
}

const LONGEST_REASON = 60;

/** Walks over tokens. Whatever is missing is a `NotSplittable`. */
export class TokenReader {
  readonly statement: string;
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(statement: string, rules: TokenRules) {
    const tokens = tokensOf(statement, rules);
    if (!tokens) throw new NotSplittable('query-not-understood');
    this.statement = statement;
    this.#tokens = tokens;
  }

  /** @param ahead how many tokens after the next one. */
  peek(ahead = 0): Token | undefined {
    return this.#tokens[this.#at + ahead];
  }

  /** Where the next token begins. */
  get position(): number {
    return this.peek()?.start ?? this.statement.length;
  }

  /** Where the last token ended. */
  get lastEnd(): number {
    return this.#tokens[this.#at - 1]?.end ?? 0;
  }

  next(): Token {
    const token = this.peek();
    if (!token) throw new NotSplittable('query-not-understood');
    this.#at += 1;
    return token;
  }

  /** Whether the next token is this word (in any case) or sign. A quoted name is never a word. */
  is(text: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return (
      (token?.type === 'name' || token?.type === 'sign') && token.text.toLowerCase() === text.toLowerCase()
    );
  }

  /** Takes these words or signs if all of them come next. */
  accept(...texts: readonly string[]): boolean {
    if (!texts.every((text, index) => this.is(text, index))) return false;
    this.#at += texts.length;
    return true;
  }

  expect(...texts: readonly string[]): void {
    if (!this.accept(...texts)) throw new NotSplittable('query-not-understood');
  }

  /** The next token if it is of a type. */
  acceptType(...types: readonly Token['type'][]): Token | undefined {
    const token = this.peek();
    return token && types.includes(token.type) ? this.next() : undefined;
  }

  expectType(...types: readonly Token['type'][]): Token {
    const token = this.acceptType(...types);
    if (!token) throw new NotSplittable('query-not-understood');
    return token;
  }
}
