import { isReadOnly, VARIABLE_FAMILIES, VARIABLE_NAMES, type Template } from '../../shared/ir/snippet.js';
import { toBytes } from './nginx-values.js';
import { allDirectives, type Directive } from './parse-directives.js';

/**
 * Thrown while one directive is compiled, and turned into a problem of that directive. The message appears in status and
 * on the management port, so it must not quote a value.
 */
export class Unsupported extends Error {}

/** Returns why a regular expression cannot be used, or undefined if it can. */
export type RegexCheck = (pattern: string) => string | undefined;

const BUILT_IN: ReadonlySet<string> = new Set(VARIABLE_NAMES);
const VARIABLE = /\$(?:\{(\w+)\}|(\d|\w+))/;

/** Compiles templates and regular expressions, and knows which variables have a value. */
export class Vocabulary {
  readonly #defined = new Set<string>();
  /** Variables that an unsupported directive assigns. Reading one would give a wrong value. */
  readonly #undefinable = new Set<string>();
  readonly #regexProblem: RegexCheck;

  /** As in nginx, a variable is known everywhere once any directive defines it. */
  constructor(directives: readonly Directive[], regexProblem: RegexCheck) {
    this.#regexProblem = regexProblem;
    for (const directive of allDirectives(directives)) {
      const assigned = assignedBy(directive);
      if (assigned !== undefined) this.#defined.add(assigned);
      for (const [, name = ''] of directive.words.join(' ').matchAll(/\(\?P?<(\w+)>/g))
        this.#defined.add(name.toLowerCase());
    }
  }

  /** How many variables have no usable value. */
  get undefinableCount(): number {
    return this.#undefinable.size;
  }

  /** Marks the variables that an unsupported directive, or anything in its block, assigns. */
  discard(directive: Directive): void {
    for (const inner of allDirectives([directive])) {
      const assigned = assignedBy(inner);
      if (assigned !== undefined && !isReadOnly(assigned)) this.#undefinable.add(assigned);
    }
  }

  template(text: string): Template {
    // `split` yields the literal text and then both groups of each variable.
    const parts: readonly (string | undefined)[] = text.split(VARIABLE);
    return parts.flatMap((part, index): Template => {
      if (part === undefined || part === '') return [];
      return [index % 3 === 0 ? toBytes(part) : { variable: this.#known(part.toLowerCase()) }];
    });
  }

  /** The name in a word such as `$host`. */
  variable(word: string): string {
    const [only, ...others] = this.template(word);
    if (typeof only !== 'object' || others.length > 0) throw new Unsupported('a variable is expected');
    return only.variable;
  }

  pattern(source: string, ignoresCase = false): string {
    const pattern = toBytes(ignoresCase ? `(?i)${source}` : source);
    const problem = this.#regexProblem(pattern);
    if (problem !== undefined)
      throw new Unsupported(`the regular expression cannot be used: ${withoutQuotation(problem)}`);
    return pattern;
  }

  #known(name: string): string {
    if (this.#undefinable.has(name)) throw new Unsupported(`$${name} is set by an unsupported directive`);
    const isKnown =
      /^\d$/.test(name) ||
      BUILT_IN.has(name) ||
      this.#defined.has(name) ||
      VARIABLE_FAMILIES.some((family) => name.startsWith(family));
    if (!isKnown) throw new Unsupported(`the variable $${name} is not available`);
    return name;
  }
}

/** RE2 quotes the pattern, which may hold a key that requests are compared with. */
function withoutQuotation(problem: string): string {
  return problem.split(': `', 1)[0] ?? '';
}

/** The name of the variable that a directive assigns, without `$`. */
export function assignedBy({ name, words }: Directive): string | undefined {
  const isSetter = name === 'set' || name === 'auth_request_set' || name.startsWith('set_');
  const word = isSetter
    ? words[0]
    : ['map', 'geo', 'split_clients'].includes(name)
      ? words.at(-1)
      : undefined;
  return word?.startsWith('$') === true ? word.slice(1).toLowerCase() : undefined;
}
