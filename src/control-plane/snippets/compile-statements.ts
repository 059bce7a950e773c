import type { Condition, LocationMatch, RewriteStatement, Statement } from '../../shared/ir/snippet.js';
import { pairOf } from './compile-settings.js';
import { toBytes } from './nginx-values.js';
import { Unsupported, type Vocabulary } from './vocabulary.js';
import { parseReplacement } from '../../shared/formats/http/rewrite-target.js';

type Compile = (words: readonly string[], vocabulary: Vocabulary) => Statement;

const ABSOLUTE_URL = /^(https?:\/\/|\$scheme)/;
const FLAGS = ['none', 'last', 'break', 'redirect', 'permanent'] as const;

/** The directives of nginx's rewrite module, except `if`. */
export const STATEMENTS: ReadonlyMap<string, Compile> = new Map(
  Object.entries<Compile>({
    break: () => ({ type: 'break' }),
    return: ([first = '', text], vocabulary) => {
      if (ABSOLUTE_URL.test(first)) return { type: 'return', status: 302, text: vocabulary.template(first) };
      if (!/^[2-5]\d\d$/.test(first)) throw new Unsupported('the status must be from 200 to 599');
      const status = Number(first);
      return { type: 'return', status, ...(text !== undefined && { text: vocabulary.template(text) }) };
    },
    rewrite: compileRewrite,
    set: (words, vocabulary) => {
      const [name, value] = pairOf(words);
      if (!/^\$\w+$/.test(name)) throw new Unsupported('the first argument is not a variable');
      if (name === '$limit_rate') throw new Unsupported('the limit-rate annotation sets the response rate');
      return { type: 'set', variable: name.slice(1).toLowerCase(), value: vocabulary.template(value) };
    },
  }),
);

function compileRewrite(words: readonly string[], vocabulary: Vocabulary): RewriteStatement {
  const [pattern, replacement] = pairOf(words.slice(0, 2));
  const flag = FLAGS.find((one) => one === (words[2] ?? 'none'));
  if (!flag) throw new Unsupported('the flag must be last, break, redirect or permanent');
  return {
    type: 'rewrite',
    pattern: vocabulary.pattern(pattern),
    ...parseReplacement(
      replacement.replace(/\?$/, ''),
      (part) => vocabulary.template(part),
      !replacement.endsWith('?'),
    ),
    flag: ABSOLUTE_URL.test(replacement) && flag !== 'permanent' ? 'redirect' : flag,
  };
}

/** The words of `if`, whose parentheses may stand alone or touch their neighbours. */
export function compileCondition(words: readonly string[], vocabulary: Vocabulary): Condition {
  const [subject = '', operator, operand = '', ...extra] = withoutParentheses(words);
  // There are no files, so `-f` never holds. `$uri` is never empty.
  if (/^!?-[fdex]$/.test(subject))
    return { variable: 'uri', isNegated: !subject.startsWith('!'), test: 'truthy' };
  const variable = vocabulary.variable(subject);
  if (operator === undefined) return { variable, isNegated: false, test: 'truthy' };
  if (extra.length > 0 || !/^(!?=|!?~\*?)$/.test(operator)) throw new Unsupported('the condition is invalid');
  const isNegated = operator.startsWith('!');
  return operator.endsWith('=')
    ? { variable, isNegated, test: 'equals', value: vocabulary.template(operand) }
    : { variable, isNegated, test: 'matches', pattern: vocabulary.pattern(operand, operator.endsWith('*')) };
}

function withoutParentheses(words: readonly string[]): readonly string[] {
  const [first = '', last = ''] = [words[0], words.at(-1)];
  if (!first.startsWith('(') || !last.endsWith(')')) throw new Unsupported('the condition needs parentheses');
  const opened = first === '(' ? words.slice(1) : words.with(0, first.slice(1));
  return last === ')' ? opened.slice(0, -1) : opened.with(-1, opened.at(-1)?.slice(0, -1) ?? '');
}

/** The words of `location`. The modifier may touch the path. */
export function compileLocationMatch(words: readonly string[], vocabulary: Vocabulary): LocationMatch {
  const text = words.join('');
  const modifier = /^(=|\^~|~\*?)/.exec(words.length > 1 ? (words[0] ?? '') : text)?.[0] ?? '';
  const value = text.slice(modifier.length);
  if (modifier.startsWith('~')) return { type: 'regex', value: vocabulary.pattern(value, modifier === '~*') };
  const type = modifier === '' ? 'prefix' : modifier === '=' ? 'exact' : 'priority-prefix';
  return { type, value: toBytes(value) };
}
