import { expect } from 'chai';
import {
  parseDirectives,
  toDirective,
  type Directive,
} from '../../../../src/control-plane/snippets/parse-directives.js';

function outline(text: string): unknown {
  const parsed = parseDirectives(text);
  const of = ({ name, words, block }: Directive): unknown[] => [
    name,
    ...words,
    ...(block ? [block.map(of)] : []),
  ];
  return 'error' in parsed ? parsed.error : parsed.directives.map(of);
}

describe('parseDirectives', () => {
  const cases: readonly [text: string, want: unknown][] = [
    ['  # nothing;\n', []],
    [`more_set_headers "A: b; c" 'D: "e"';`, [['more_set_headers', 'A: b; c', 'D: "e"']]],
    ['a "it\\"s\\n" ${b}c; # d\ne;', [['a', 'it"s\n', '${b}c'], ['e']]],
    ['location ~ \\.php$ { deny all; }', [['location', '~', '\\.php$', [['deny', 'all']]]]],
    ['if ($a = "}") { return 403; }b;', [['if', '($a', '=', '}', ')', [['return', '403']]], ['b']]],
    ['access_by_lua_block { t = {"}"} -- it\'s }\n }', [['access_by_lua_block', []]]],
    ['a;\nb c', 'line 2: a ";" is missing after "b"'],
    ['a "b;', 'line 1: a closing " is missing'],
    ['a { b;', 'line 1: a "}" is missing'],
    ['} a;', 'line 1: unexpected "}"'],
    [';', 'line 1: unexpected ";"'],
    ['a {'.repeat(10), 'line 1: blocks are nested more than 8 deep'],
  ];
  for (const [text, want] of cases)
    it(JSON.stringify(text), () => {
      expect(outline(text)).to.deep.equal(want);
    });

  it('keeps the text of a generated directive inside its arguments', () => {
    const words = ['a"; deny all; #', '\\', '', '}\n{', '\\n'];
    expect(outline(toDirective('x', ...words).source)).to.deep.equal([['x', ...words]]);
  });
});
