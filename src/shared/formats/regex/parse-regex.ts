/** The syntax tree of a regular expression over bytes. */
export type RegexNode =
  | { readonly type: 'byte'; readonly accepts: Uint8Array }
  | { readonly type: 'sequence' | 'choice'; readonly items: readonly RegexNode[] }
  | RepeatNode
  | { readonly type: 'group'; readonly item: RegexNode; readonly index: number }
  | { readonly type: 'anchor'; readonly kind: 'start' | 'end' | 'boundary' | 'no-boundary' }
  | LookaroundNode;

export interface RepeatNode {
  readonly type: 'repeat';
  readonly item: RegexNode;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

export interface LookaroundNode {
  readonly type: 'lookaround';
  readonly item: RegexNode;
  readonly isBehind: boolean;
  readonly isNegated: boolean;
}

export interface ParsedRegex {
  readonly root: RegexNode;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
}

const ANCHORS = new Map<string, RegexNode>([
  ['^', { type: 'anchor', kind: 'start' }],
  ['\\A', { type: 'anchor', kind: 'start' }],
  ['$', { type: 'anchor', kind: 'end' }],
  ['\\z', { type: 'anchor', kind: 'end' }],
  ['\\b', { type: 'anchor', kind: 'boundary' }],
  ['\\B', { type: 'anchor', kind: 'no-boundary' }],
]);

const GROUP_START = /\((?:\?(?:<?[=!]|P?<\w+>|i?:))?/y;
const ATOM = /\[\^?(?:\\.|[^\\\]])+\]|\\x[\da-fA-F]{2}|\\.|[^\\()[*+?|]/sy;
const QUANTIFIER = /(?:[*+?]|\{\d{1,3}(?:,\d{0,3})?\})\??/y;
const SHORT_BOUNDS: Readonly<Record<string, string>> = { '*': '0,', '+': '1,', '?': '0,1' };

/** Parses the common part of PCRE and RE2, with lookarounds. Throws for anything else, such as backreferences. */
export function parseRegex(source: string): ParsedRegex {
  return new RegexParser(source).parse();
}

class RegexParser {
  readonly #source: string;
  readonly #groupNames = new Map<string, number>();
  #groupCount = 0;
  #ignoresCase = false;
  #at = 0;

  constructor(source: string) {
    this.#source = source;
  }

  parse(): ParsedRegex {
    const root = this.#choice();
    if (this.#at < this.#source.length) this.#fail();
    return { root, groupCount: this.#groupCount, groupNames: this.#groupNames };
  }

  #choice(): RegexNode {
    const items = [this.#sequence()];
    while (this.#skip('|')) items.push(this.#sequence());
    return { type: 'choice', items };
  }

  #sequence(): RegexNode {
    const items: RegexNode[] = [];
    while (!['', '|', ')'].includes(this.#source.charAt(this.#at))) {
      if (this.#skip('(?i)')) this.#ignoresCase = true;
      else items.push(this.#repeated(this.#atom()));
    }
    return { type: 'sequence', items };
  }

  #repeated(item: RegexNode): RegexNode {
    const quantifier = this.#take(QUANTIFIER);
    if (quantifier === undefined) return item;
    const bounds = SHORT_BOUNDS[quantifier.charAt(0)] ?? quantifier.slice(1, quantifier.indexOf('}'));
    const [min = '', max = min] = bounds.split(',');
    const isLazy = quantifier.length > 1 && quantifier.endsWith('?');
    return { type: 'repeat', item, min: Number(min), max: max === '' ? Infinity : Number(max), isLazy };
  }

  #atom(): RegexNode {
    const opening = this.#take(GROUP_START);
    if (opening !== undefined) return this.#group(opening);
    const atom = this.#take(ATOM) ?? this.#fail();
    const anchor = ANCHORS.get(atom);
    if (anchor) return anchor;
    if (/^\\[^\WdDwWsSnrtfx_]|\[:/.test(atom))
      throw new Error(`${atom} cannot be combined with a lookaround`);
    // The pattern matches one character, so it cannot backtrack.
    const single = new RegExp(atom, this.#ignoresCase ? 'is' : 's');
    const accepts = Uint8Array.from({ length: 256 }, (_, code) =>
      Number(single.test(String.fromCharCode(code))),
    );
    return { type: 'byte', accepts };
  }

  #group(opening: string): RegexNode {
    const index = opening === '(' || opening.endsWith('>') ? ++this.#groupCount : undefined;
    const name = /<(\w+)>/.exec(opening)?.[1];
    if (name !== undefined) this.#groupNames.set(name, this.#groupCount);
    const ignoredCase = this.#ignoresCase;
    this.#ignoresCase ||= opening === '(?i:';
    const item = this.#choice();
    this.#ignoresCase = ignoredCase;
    if (!this.#skip(')')) this.#fail();
    if (index !== undefined) return { type: 'group', item, index };
    if (opening.endsWith(':')) return item;
    return { type: 'lookaround', item, isBehind: opening.includes('<'), isNegated: opening.endsWith('!') };
  }

  #skip(text: string): boolean {
    const isThere = this.#source.startsWith(text, this.#at);
    if (isThere) this.#at += text.length;
    return isThere;
  }

  #take(token: RegExp): string | undefined {
    token.lastIndex = this.#at;
    const text = token.exec(this.#source)?.[0];
    this.#at += text?.length ?? 0;
    return text;
  }

  #fail(): never {
    throw new Error(`invalid or unsupported syntax at position ${this.#at + 1}`);
  }
}
