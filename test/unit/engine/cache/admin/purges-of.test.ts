import { expect } from 'chai';

import { purgesOf } from '../../../../../src/engine/cache/admin/purges-of.js';
import type { PurgeRequest } from '../../../../../src/shared/ir/purge-request.js';
import { CACHING_POLICY } from '../../../../support/engine/cache-harness.js';
import { purgeRequest } from '../../../../support/purge-request.js';

const TERMS = { nowMs: 5, policies: [CACHING_POLICY] };
const PAGES = { ...CACHING_POLICY, keyQuery: { mode: 'include', names: ['page'], isSorted: false } } as const;

describe('purgesOf', () => {
  const targets = (request: Partial<PurgeRequest>, terms = TERMS): string[] =>
    purgesOf(purgeRequest(request), terms).map((purge) => ('value' in purge ? purge.value : purge.by));

  it('names addresses as they are stored, escaped or not', () => {
    expect(targets({ urls: ['https://Shop.example.com:443'] })).to.include('https://shop.example.com/');
    expect(targets({ urls: ["http://a.test:80/ä?q='1'#top"] })).to.include.members([
      'http://a.test/%C3%A4?q=%271%27',
      "http://a.test/ä?q='1'",
    ]);
    expect(targets({ prefixes: ['https://a.test:8443/a/../static'] })).to.include(
      'https://a.test:8443/static',
    );
  });

  it('finds what was requested without TLS, behind a load balancer that ends it', () => {
    expect(targets({ urls: ['https://a.test/b?c'] })).to.deep.equal([
      'https://a.test/b?c',
      'http://a.test/b?c',
    ]);
    expect(targets({ prefixes: ['https://a.test/b'] })).to.deep.equal([
      'https://a.test/b',
      'http://a.test/b',
    ]);
  });

  it('finds what policies store without some query parameters', () => {
    expect(
      targets({ urls: ['http://a.test/?utm=x&page=2'] }, { nowMs: 5, policies: [CACHING_POLICY, PAGES] }),
    ).to.include.members(['http://a.test/?utm=x&page=2', 'http://a.test/?page=2']);
  });

  it('finds stored series by any of their queries', () => {
    const series = { ...CACHING_POLICY, provider: 'prometheus' } as const;
    expect(
      targets({ urls: ['http://a.test/api?query=up'] }, { nowMs: 5, policies: [series] }),
    ).to.include.members(['http://a.test/api?query=up', 'http://a.test/api']);
  });

  it('means everything when that is requested', () => {
    expect(targets({ everything: true, tags: ['a'] })).to.deep.equal(['everything']);
  });

  it('lets the disk keep responses for revalidation only when that is requested', () => {
    const requests = [
      purgeRequest({ everything: true, revalidatesDisk: true }),
      purgeRequest({ everything: true }),
    ];
    expect(requests.map((one) => purgesOf(one, TERMS)[0]?.revalidates)).to.deep.equal([true, undefined]);
  });

  it('keeps what limits a purge', () => {
    expect(purgesOf(purgeRequest({ tags: ['a'], soft: true, namespace: 'shop' }), TERMS)).to.deep.equal([
      { by: 'tag', value: 'a', isSoft: true, atMs: 5, namespace: 'shop' },
    ]);
    expect(purgesOf(purgeRequest({ hosts: ['A.test'], atMs: 3 }), TERMS)).to.deep.equal([
      { by: 'host', value: 'a.test', isSoft: false, atMs: 3 },
    ]);
  });
});
