import { expect } from 'chai';
import { parse } from 'yaml';

import { appliesTo, pathPatternOf, suggestExclusion } from '../../../../src/controls/waf/exclusions.js';

describe('the exclusions of the firewall', () => {
  it('match one whole segment for each *', () => {
    const expected = {
      '/ann/shop/issues': true,
      '/ann/shop/issues/7': true,
      '/ann/issues': false,
      '/ann//issues': false,
      '/a/b/c/issues': false,
      '/ann/shop/issues2': false,
      '/admin/a%2Fb/issues': false,
      '/ann/../issues': false,
    };
    for (const [path, applies] of Object.entries(expected))
      expect(appliesTo({ path: '/*/*/issues' }, { host: 'a.test', path }), path).to.equal(applies);
    const below = (pattern: string, path: string) => appliesTo({ path: pattern }, { host: 'a.test', path });
    expect([below('/api/*', '/api/a'), below('/api/*', '/api/'), below('/a*', '/ab')]).to.deep.equal([
      true,
      false,
      false,
    ]);
  });

  it('get a * for each ID, and none from the client', () => {
    expect(pathPatternOf('/v2/pages/17/3f2c1a9e-0b7d-4c55-9a10-6e2d8f4b7c01/edit/')).to.equal(
      '/v2/pages/*/*/edit/',
    );
    expect(['/*/edit', '/a/../b', '/a"b'].map(pathPatternOf)).to.deep.equal([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('are suggested with a comment if they cover more than the request', () => {
    const suggest = (path: string, field: string) =>
      suggestExclusion([{ rule: 1, message: '', field }], { host: 'a.test', path }) ?? '';
    expect(parse(suggest("/wiki/O'Brien", 'ARGS'))).to.deep.equal({
      host: 'a.test',
      path: "/wiki/O'Brien",
      rules: [1],
    });
    expect(suggest("/wiki/O'Brien", 'ARGS')).to.match(/# applies to every field$/);
    expect(suggest('/*/a', 'ARGS:q')).to.match(/^\{ host: a.test, rules: .* # applies to every path$/);
    expect(suggest('/a', 'ARGS:q')).not.to.contain('#');
  });
});
