import { expect } from 'chai';

import { purgesOf } from '../../../../../src/engine/cache/admin/purges-of.js';
import { matches, scopeTag } from '../../../../../src/engine/cache/stores/purge.js';
import type { CachePolicy } from '../../../../../src/shared/ir/cache-policy.js';
import type { PurgeRequest } from '../../../../../src/shared/ir/purge-request.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { purgeRequest } from '../../../../support/purge-request.js';

const PAGES: CachePolicy = {
  ...CACHING_POLICY,
  keyQuery: { mode: 'include', names: ['page'], isSorted: false },
  purgeRequests: { scope: 'shop/pages', allowFrom: [], tokenDigests: [] },
};

/** The stored URIs that a request removes. */
function purged(
  request: Partial<PurgeRequest>,
  uris: readonly string[],
  scope = 'shop/pages',
): readonly string[] {
  const purges = purgesOf(purgeRequest(request), { nowMs: 0, policies: [CACHING_POLICY, PAGES] });
  return uris.filter((uri) =>
    purges.some((purge) => matches({ uri, namespace: 'shop', tags: [scopeTag(scope)] }, purge)),
  );
}

describe('the reach of a purge request', () => {
  it('is limited by its policy and its pattern', () => {
    const request = { everything: true, scope: 'shop/pages', pattern: '^/news' };
    const uris = ['https://a.test/news', 'https://a.test/blog'];
    expect(purged(request, uris)).to.deep.equal(['https://a.test/news']);
    expect(purged(request, uris, 'shop/images')).to.deep.equal([]);
  });

  it('follows the cache key of its own policy, or of every policy if it has none', () => {
    const [urls, uris] = [['https://a.test/?utm=x&page=2'], ['https://a.test/?page=2']];
    expect(purged({ urls }, uris)).to.deep.equal(uris);
    expect(purged({ urls, scope: 'shop/pages' }, uris)).to.deep.equal(uris);
    expect(purged({ urls, scope: 'shop/images' }, uris, 'shop/images')).to.deep.equal([]);
  });

  for (const [written, stored] of [
    ['bücher.test', 'xn--bcher-kva.test'],
    ['[::1]', '[::1]'],
  ] as const)
    it(`is every port of ${written}, unless it names one`, () => {
      const uris = [`http://${stored}/`, `http://${stored}:8080/`];
      const results = ['', ':80', ':8080'].map((port) => purged({ hosts: [written + port] }, uris));
      expect(results).to.deep.equal([uris, [uris[0]], [uris[1]]]);
    });
});
