import { expect } from 'chai';

import { parseDirectives } from '../../../src/ingress/annotations/nginx/snippets/parse-directives.js';

describe('parseDirectives', () => {
  const cases: readonly [text: string, want: unknown][] = [
    ['', []],
    ['  # nothing;\n', []],
    ['add_header A b;', [{ name: 'add_header', words: ['A', 'b'] }]],
    [`more_set_headers "A: b; c" 'D: "e"';`, [{ name: 'more_set_headers', words: ['A: b; c', 'D: "e"'] }]],
    [
      'a "it\\"s" ${b}c; # d\ne;',
      [
        { name: 'a', words: ['it"s', '${b}c'] },
        { name: 'e', words: [] },
      ],
    ],
    [
      'if ($a = "}") { return 403; }b;',
      [
        { name: 'if', words: ['($a', '=', '}', ')'], block: ' return 403; ' },
        { name: 'b', words: [] },
      ],
    ],
    ['a { b { c; } d; }', [{ name: 'a', words: [], block: ' b { c; } d; ' }]],
    ['a b', undefined],
    ['a "b;', undefined],
    ['} a;', undefined],
    [';', undefined],
  ];
  for (const [text, want] of cases)
    it(JSON.stringify(text), () => {
      expect(parseDirectives(text)).to.deep.equal(want);
    });
});
