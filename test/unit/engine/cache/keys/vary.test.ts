import { expect } from 'chai';
import type { StoredResponse } from '../../../../../src/engine/cache/stored-response.js';
import { isSelected, selectorsOf } from '../../../../../src/engine/cache/keys/vary.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';

describe('variants', () => {
  const isSame = (name: string, a: string, b: string): boolean => {
    const selectors = selectorsOf([name], new FieldList([name.toLowerCase(), a]));
    // Nothing else of it is looked at.
    return isSelected({ selectors } as unknown as StoredResponse, new FieldList([name.toLowerCase(), b]));
  };
  const cases: readonly (readonly [name: string, a: string, b: string, same: boolean])[] = [
    ['Accept-Language', 'en, de', 'de,en', true],
    ['Accept-Language', 'en, de', 'eN, De', true],
    ['Accept-Language', 'de-DE, de;q=0.9, en;q=0.8', 'de-de,en; q=0.80,de;q=0.9', true],
    ['Accept-Language', 'de;q=1.0, en;q=0.5', 'de, en;q=0.5', true],
    ['Accept-Language', 'de, en;q=0.5', 'de;q=0.5, en', false],
    ['Accept-Language', 'de', 'de, en', false],
    ['Accept-Encoding', 'gzip, deflate, br', 'br, gzip, deflate', true],
    ['X-Y', 'a,b', 'a , b', true],
    ['X-Y', 'a,b', 'b,a', false],
    ['X-Y', 'a', 'A', false],
    ['X-Y', 'a,b', 'a\t,\tb', true],
    ['Origin', 'https://a.test\xa0', 'https://a.test', false],
    ['Origin', '\vhttps://a.test', 'https://a.test', false],
    ['Accept-Language', 'de\xa0', 'de', false],
    ['Accept-Language', 'd e', 'de', false],
  ];
  for (const [name, a, b, same] of cases) {
    it(`${name}: '${a}' and '${b}' are ${same ? 'one' : 'two'}`, () => {
      expect(isSame(name, a, b)).to.equal(same);
    });
  }
});
