import { expect } from 'chai';

import { compilePattern, compilePatternSet } from '../../../../../src/engine/pipeline/routing/pattern.js';

describe('a set of patterns', () => {
  for (const length of [0, 1, 3, 4, 200, 500])
    it(`finds the same of ${length} patterns as RegExp does`, () => {
      const sources = Array.from({ length }, (_, index) => (index === 300 ? '/(?!1).*' : `/${index}.*`));
      const [set, peers] = [compilePatternSet(sources), sources.map((source) => new RegExp(`^${source}$`))];
      for (let index = 0; index <= length; index++)
        expect(set.matching(`/${index}`)).to.deep.equal(
          peers.flatMap((peer, at) => (peer.test(`/${index}`) ? at : [])),
        );
    });

  it('shares equal patterns and sets', () => {
    expect(compilePattern('/a.*')).to.equal(compilePattern('/a.*'));
    expect(compilePatternSet(['/a', '/b'])).to.equal(compilePatternSet(['/a', '/b']));
  });
});
