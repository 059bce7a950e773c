import { expect } from 'chai';
import * as fc from 'fast-check';
import { hasLookaround, LookaroundRegex } from '../../../../../src/shared/formats/regex/lookaround-regex.js';
import { compileWholeText } from '../../../../../src/shared/formats/regex/metered-regex.js';

describe('regular expressions with lookarounds', () => {
  const { pattern } = fc.letrec<{ pattern: string; item: string }>((tie) => ({
    pattern: fc.array(tie('item'), { minLength: 1, maxLength: 3 }).map((items) => items.join('')),
    item: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom('a', 'b', '/', '.', '[^/]+', 'a*', 'b+?', '\\w{1,2}', 'a?', '^', '$', '\\b'),
      fc
        .tuple(fc.constantFrom('?!', '?=', '?<!', '?<=', '?:'), tie('pattern'))
        .map(([kind, inner]) => `(${kind}${inner})`),
      fc.tuple(tie('pattern'), tie('pattern')).map(([left, right]) => `(?:${left}|${right})`),
    ),
  }));

  it('find what a backtracking engine finds', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 8 });
    await fc.assert(
      fc.property(pattern, pattern, text, (first, second, given) => {
        const source = `(${first})(${second})`;
        expect(new LookaroundRegex(source).exec(given), source).to.deep.equal(
          new RegExp(source).exec(given)?.slice(),
        );
      }),
      { numRuns: 500 },
    );
  });

  it('match whole paths, with groups and without regard to case', () => {
    const regex = compileWholeText('(?i:/(?!internal)(?P<rest>[^/]*)).*');
    expect(['/shop/a', '/Internal/a'].map((path) => regex.test(path))).to.deep.equal([true, false]);
    expect(['1', 'rest', '7'].map((group) => regex.capture('/shop/a')?.(group))).to.deep.equal([
      'shop',
      'shop',
      '',
    ]);
  });

  it('finish on input that makes a backtracking engine hang', () => {
    expect(compileWholeText('(?!(a+)+b)(a*)*c').test('a'.repeat(5000))).to.equal(false);
  });

  it('refuse backreferences, unbalanced groups and large programs', () => {
    expect(() => compileWholeText('(?!a)(b)\\1')).to.throw('cannot be combined');
    expect(() => compileWholeText('a)(?!b')).to.throw('position 2');
    expect(() => compileWholeText('(?!a)(b{999}){999}')).to.throw('500 instructions');
  });

  it('leave patterns to RE2 in which the signs are literal', () => {
    expect(['\\(?!', '[(?!]', '\\Q(?!\\E'].some(hasLookaround)).to.equal(false);
  });
});
