import { expect } from 'chai';

import { purgeProblems } from '../../../../src/shared/ir/purge-request.js';
import { purgeRequest } from '../../../support/purge-request.js';

describe('purgeProblems', () => {
  it('has nothing against what can be carried out', () => {
    expect(
      purgeProblems(
        purgeRequest({
          urls: ['https://a.test/x?y=1'],
          prefixes: ['http://a.test/static/'],
          hosts: ['a.test', 'A.test:8080', '[::1]:80', '192.0.2.1'],
          tags: ['product-1', 'Ä'],
        }),
      ),
    ).to.deep.equal([]);
    expect(purgeProblems(purgeRequest({ everything: true }))).to.deep.equal([]);
  });

  it('never takes nothing for everything', () => {
    expect(purgeProblems(purgeRequest({}))).to.have.length(1);
  });

  for (const [name, wrong] of [
    ['urls', ['/cart', 'shop.example.com/cart', 'ftp://a.test/', 'https:///cart', 'https://', '']],
    ['prefixes', ['/static', '*']],
    ['hosts', ['https://a.test', 'a.test/', 'a b', '', '*.a.test', 'a.test:99999', 'u@a.test']],
    ['tags', ['a b', 'a,b', '']],
  ] as const) {
    it(`names each of the ${name} that is wrong`, () => {
      for (const value of wrong)
        expect(purgeProblems(purgeRequest({ [name]: [value] })).join(), value).to.contain(
          JSON.stringify(value),
        );
    });
  }
});
