import { type Scanner, UNTERMINATED } from './scanners.js';

/** The limits of all query languages. A query past one of them goes to the backend uncached. */
export const MAX_TOKENS = 10_000;
export const MAX_DEPTH = 32;
/** The maximum length of a number or a duration, in characters. */
const MAX_NUMBER_LENGTH = 64;
export const TOO_COMPLEX = 'query-too-complex';

/** A token of a query language, with its position in the statement. */
export interface Token {
  readonly type: 'name' | 'quoted' | 'text' | 'number' | 'duration' | 'regex' | 'sign';
  /** As it was written. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** The first rule that matches wins. `skipped` is whitespace and comments. */
export type TokenRules = readonly (readonly [type: Token['type'] | 'skipped', scan: Scanner])[];

/**
 * The tokens of a statement, in linear time.
 * @throws NotSplittable if a character fits no rule, or a limit is exceeded.
 */
export function tokensOf(statement: string, rules: TokenRules): readonly Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  for (let start = 0; start < statement.length;) {
    const [type, end] = scan(statement, start, rules);
    if (type !== 'skipped') {
      const text = statement.slice(start, end);
      depth = Math.max(0, depth + (DEPTHS.get(text) ?? 0));
      const isTooLong = (type === 'number' || type === 'duration') && text.length > MAX_NUMBER_LENGTH;
      if (tokens.push({ type, text, start, end }) > MAX_TOKENS || depth > MAX_DEPTH || isTooLong)
        throw new NotSplittable(TOO_COMPLEX);
    }
    start = end;
  }
  return tokens;
}

/**
 * The tokens of a statement, read only as far as they are needed, because data of any format may follow.
 * @throws NotSplittable if a character fits no rule.
 */
export function* leadingTokens(statement: string, rules: TokenRules): Generator<Token> {
  for (let start = 0; start < statement.length;) {
    const [type, end] = scan(statement, start, rules);
    if (type !== 'skipped') yield { type, text: statement.slice(start, end), start, end };
    start = end;
  }
}

const DEPTHS: ReadonlyMap<string, number> = new Map(
  Object.entries({ '(': 1, '[': 1, '{': 1, ')': -1, ']': -1, '}': -1 }),
);

/**
 * Returns the text between the tokens.
 * @throws NotSplittable
 */
export function commentsOf(statement: string, rules: TokenRules): string {
  const tokens = tokensOf(statement, rules);
  const starts = [...tokens.map(({ start }) => start), statement.length];
  return starts.map((start, index) => statement.slice(tokens[index - 1]?.end ?? 0, start)).join('\n');
}

function scan(
  statement: string,
  start: number,
  rules: TokenRules,
): readonly [type: Token['type'] | 'skipped', end: number] {
  for (const [type, scanner] of rules) {
    const end = scanner(statement, start);
    if (end > start) return [type, end];
    if (end === UNTERMINATED) break;
  }
  throw new NotSplittable('query-not-understood');
}

/** A statement that is not understood, or whose buckets depend on the window. */
export class NotSplittable extends Error {
  /** A hyphenated phrase. */
  readonly reason: string;

  /** @param reason may hold text of the statement. */
  constructor(reason: string) {
    super(reason);
    this.reason = reason.slice(0, LONGEST_REASON).replace(/\W+/g, '-');
  }
}

const LONGEST_REASON = 60;

/** Iterates over tokens, and throws `NotSplittable` if an expected token is missing. */
export class TokenReader {
  readonly statement: string;
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(statement: string, rules: TokenRules) {
    this.statement = statement;
    this.#tokens = tokensOf(statement, rules);
  }

  /** @param ahead how many tokens after the next one. */
  peek(ahead = 0): Token | undefined {
    return this.#tokens[this.#at + ahead];
  }

  /** Where the next token begins. */
  get position(): number {
    return this.peek()?.start ?? this.statement.length;
  }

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

  /** Consumes these words or symbols if all of them come next. */
  accept(...texts: readonly string[]): boolean {
    if (!texts.every((text, index) => this.is(text, index))) return false;
    this.#at += texts.length;
    return true;
  }

  expect(...texts: readonly string[]): void {
    if (!this.accept(...texts)) throw new NotSplittable('query-not-understood');
  }

  /** Consumes and returns the next token if it has one of these types. */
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
