import { expect } from 'chai';
import * as fc from 'fast-check';

import {
  MATCH_LIMITS,
  type MatchSyntax,
  parseTraefikMatch,
} from '../../../../../src/shared/formats/http/traefik-match.js';

function summary(text: string, syntax?: MatchSyntax): string {
  const parsed = parseTraefikMatch(text, syntax);
  if ('problem' in parsed) return parsed.problem;
  const alternatives = parsed.alternatives.map((all) =>
    all
      .map((one) => `${one.isNegated ? '!' : ''}${one.name ?? one.subject} ${one.type} ${one.value}`)
      .join(' & '),
  );
  return `${parsed.syntax}: ${alternatives.join(' | ')}`;
}

describe("the parser of Traefik's matches", () => {
  for (const [text, expected] of [
    ['host(`A.test.`) &&\n PathPrefix("/a")', 'v3: host exact a.test & path prefix /a'],
    ['PathRegexp(`^/\\p{L}{2,3}`) || Query(`a`)', 'v3: path regex ^/\\p{L}{2,3} | a exact '],
    ['Host(`a.test`, `b.test`,)', 'v2: host exact a.test | host exact b.test'],
    ['!Path(`/a`, `/b`)', 'v2: !path exact /a & !path exact /b'],
    ['!Headers(`A`, `1`, `B`, `2`)', 'v2: !A exact 1 | !B exact 2'],
    ['Query(`a=1`, `b=`)', 'v2: a exact 1 & b regex ^(?:.*)$'],
    ['PathPrefix(`/a.b/{id:[0-9]{2}}/{x}`)', 'v2: path regex ^/a\\.b/(?:[0-9]{2})/(?:[^/]+)'],
    ['HostRegexp(`{name}.test`)', 'v2: host regex (?i)^(?:[^.]+)\\.test$'],
    ['Path(`/{a}`) && PathRegexp(`b`)', 'v3: path exact /{a} & path regex b'],
    ['ALPN(`h2`) || Header(`A`)', 'v3: unknown exact ALPN | unknown exact Header'],
    ['', 'needs a matcher at position 1'],
    ['Host(`a`) & Path(`/`)', 'needs && or || at position 11'],
    ["Host('a')", 'needs a value in backticks at position 6'],
    ['Host(``)', 'needs a value in backticks at position 6'],
    ['(Host(`a`)', 'needs ")" at position 11'],
    [`${'('.repeat(17)}Host(\`a\`)`, 'exceeds 16 levels of nesting at position 18'],
    [' '.repeat(MATCH_LIMITS.length + 1), 'exceeds the limit on length at position 8193'],
    ['(A(`a`)||B(`b`))&&'.repeat(9), 'exceeds 256 alternatives at position 143'],
  ] as const)
    it(`reads ${JSON.stringify(text.slice(0, 40))}`, () => {
      expect(summary(text)).to.equal(expected);
    });

  it('keeps to the syntax that the route names', () => {
    expect(summary('Path(`/{a}`)', 'v3')).to.equal('v3: path exact /{a}');
    expect(summary('HostRegexp(`a.test`)', 'v2')).to.equal('v2: host regex (?i)^a\\.test$');
  });

  it('finds alternatives that hold exactly when the expression does', async () => {
    interface Expression {
      readonly text: string;
      readonly holds: (met: readonly string[]) => boolean;
    }
    const { expression } = fc.letrec<{ expression: Expression }>((tie) => ({
      expression: fc.oneof(
        { maxDepth: 3 },
        fc
          .constantFrom('a', 'b', 'c')
          .map((name): Expression => ({ text: `Host(\`${name}\`)`, holds: (met) => met.includes(name) })),
        tie('expression').map((one): Expression => ({
          text: `!(${one.text})`,
          holds: (met) => !one.holds(met),
        })),
        fc.tuple(tie('expression'), tie('expression'), tie('expression')).map(([a, b, c]): Expression => ({
          text: `(${a.text} || ${b.text} && ${c.text})`,
          holds: (met) => a.holds(met) || (b.holds(met) && c.holds(met)),
        })),
      ),
    }));
    await fc.assert(
      fc.property(expression, fc.subarray(['a', 'b', 'c']), ({ text, holds }, met) => {
        const parsed = parseTraefikMatch(text);
        fc.pre(!('problem' in parsed && parsed.problem.includes('alternatives')));
        const alternatives = 'problem' in parsed ? expect.fail(parsed.problem) : parsed.alternatives;
        return (
          alternatives.some((all) => all.every((one) => met.includes(one.value) !== one.isNegated)) ===
          holds(met)
        );
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});
