import { expect } from 'chai';

import { describeAddress, describeSurvey, type Explained } from '../../../src/cli/cache-command.js';

const NOW = 1_000_000_000;

describe('trickster-gateway cache', () => {
  it('shows hosts, the largest and the most used in columns', () => {
    const address = { address: 'https://a.test/logo.png', namespace: 'shop', storedAtMs: NOW - 3_720_000 };
    const survey = {
      total: { objects: 12, bytes: 1_234_567, hits: 1000 },
      routes: [{ route: 'HTTPRoute/shop/web', requests: 1_600, hits: 1_000 }],
      hosts: [
        { host: 'a.test', objects: 11, bytes: 1_234_000, hits: 999 },
        { host: 'b.test', objects: 1, bytes: 567, hits: 1 },
      ],
      largest: [{ ...address, bytes: 200_000, hits: 7 }],
      hottest: [],
    };
    expect(describeSurvey(survey, NOW)).to.equal(`12 responses, 1.2 MB, 1000 hits

hit ratio  requests  route
    62.5%      1600  HTTPRoute/shop/web

  size  hits  responses  host
1.2 MB   999         11  a.test
 567 B     1          1  b.test

  size  hits   age  largest
200 kB     7  1h2m  https://a.test/logo.png
`);
    const nothing = {
      total: { objects: 0, bytes: 0, hits: 0 },
      routes: [],
      hosts: [],
      largest: [],
      hottest: [],
    };
    expect(describeSurvey(nothing, NOW)).to.equal('nothing is stored\n');
  });

  const variant = { status: 200, bytes: 5, ageSeconds: 61, tags: ['a', 'b'], varies: ['accept'] };
  const cached: Explained = { answers: [{ route: 'HTTPRoute/a/b', backends: [{ cached: true }] }] };

  it('says whether the next request is a hit', () => {
    expect(describeAddress({ stored: [{ ...variant, freshSeconds: 30 }] }, cached, NOW)).to.equal(
      'stored: 200, 5 B, 1m1s old, fresh for 30s: a hit; varies by accept; tags a, b\n',
    );
    expect(describeAddress({ stored: [{ ...variant, freshSeconds: -90_000 }] }, cached, NOW)).to.contain(
      'stale for 1d1h: validated first',
    );
  });

  it('does not list a variant for each browser', () => {
    const stored = Array.from({ length: 12 }, () => ({ ...variant, freshSeconds: 30 }));
    expect(describeAddress({ stored }, cached, NOW).split('\n').slice(-2)).to.deep.equal([
      'and 2 more variants of it',
      '',
    ]);
  });

  it('says of a query to a database what becomes of it, not how old its parts are', () => {
    const query = 'stored in parts, and only missing ones are fetched';
    const explained = { answers: [{ route: 'r', backends: [{ cached: true, query }] }] };
    expect(describeAddress({ stored: [], series: { objects: 7, bytes: 51_200 } }, explained, NOW)).to.equal(
      `a query to a database: ${query}\nstored of all queries to this address: 51.2 kB in 7 parts\n`,
    );
  });

  it('does not deny what may lie below memory', () => {
    expect(describeAddress({ stored: [], below: ['redis'] }, cached, NOW)).to.match(
      /^not in memory; the next request looks for it in redis\n/,
    );
  });

  it('gives no advice for errors that holds for good responses only', () => {
    const last = { said: 'fwd=uri-miss; fwd-status=404; detail=no-lifetime', atMs: NOW };
    expect(describeAddress({ stored: [], last }, cached, NOW))
      .to.contain('freshness.statusTTLs')
      .and.not.to.contain('defaultTTL');
  });

  it('says why nothing is stored', () => {
    const asked = {
      stored: [],
      last: { said: 'fwd=uri-miss; fwd-status=200; detail=private', atMs: NOW - 5000 },
    };
    expect(describeAddress(asked, cached, NOW)).to.equal(`not stored
5s ago a request went to the backend: fwd=uri-miss; fwd-status=200; detail=private
  private: the backend says "Cache-Control: private"
`);
    const unasked = (explained: Explained): string => describeAddress({ stored: [] }, explained, NOW);
    expect(unasked(cached)).to.contain('nobody has asked for it lately');
    expect(unasked({ problem: 'no HTTP listener is on port 81' })).to.contain('port 81');
    expect(unasked({ answers: [{}] })).to.contain('no route');
    expect(unasked({ answers: [{ route: 'HTTPRoute/a/b', backends: [{ cached: false }] }] })).to.contain(
      'no TricksterCachePolicy with handler proxycache governs HTTPRoute/a/b',
    );
    const backends = [{ cached: true, nothingStored: 'private: …' }];
    expect(unasked({ answers: [{ route: 'r', backends }] })).to.contain(
      'nothing of its backend is stored: private',
    );
  });
});
