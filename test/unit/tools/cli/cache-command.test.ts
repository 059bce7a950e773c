import { expect } from 'chai';

import { describeSurvey } from '../../../../src/tools/cli/cache-command.js';
import { sumSeries } from '../../../../src/operations/management/api/cache.js';
import { addressLines, lookUpAddress } from '../../../../src/operations/management/api/cache-address.js';
import type { AddressReport } from '../../../../src/shared/ir/cache-survey.js';
import type { ExplainedResponse, Explanation } from '../../../../src/operations/management/api/routes.js';

const explained = (answer: Partial<ExplainedResponse>): Explanation => ({
  answers: [{ summary: '', entrances: [], routeId: 'HTTPRoute/a/b', ...answer }],
});

const describeAddress = (...given: Parameters<typeof addressLines>): string =>
  `${addressLines(...given).join('\n')}\n`;

const NOW = 1_000_000_000;

describe('trickster-gateway cache', () => {
  it('shows the accelerated share of each route, the reasons for the rest, and what the self-check found', () => {
    const counts = {
      route: 'HTTPRoute/a/b',
      accelerated: 3,
      whole: 9,
      checked: 5,
      differed: 1,
      latenessMs: 180_000,
    };
    const passed = [{ reason: 'row-budget', requests: 1, remedy: 'Raise it.' }];
    const series = sumSeries([
      { ...counts, passed },
      { ...counts, passed, latenessMs: 0, lastDifference: { query: 'sum(\n up)', atMs: NOW - 5000 } },
    ]);
    const total = { objects: 0, bytes: 0, hits: 0 };
    const text = describeSurvey(
      { total, routes: [], hosts: [], largest: [], hottest: [], tiers: [], misses: [], series },
      NOW,
    );
    expect(text).to.match(/75\.0% +8 +10 +2 +3 ?m\S* +HTTPRoute a\/b/);
    expect(text)
      .to.match(/2 +HTTPRoute a\/b +row-budget: Raise it\./)
      .and.include('sum( up)');
  });

  it('shows hosts, the largest and the most used in columns', () => {
    const address = { address: 'https://a.test/logo.png', namespace: 'shop', storedAtMs: NOW - 3_720_000 };
    const survey = {
      total: { objects: 12, bytes: 1_234_567, hits: 1000 },
      routes: [{ route: 'HTTPRoute/shop/web', requests: 1_600, hits: 1_000, revalidations: 200 }],
      hosts: [
        { host: 'a.test', objects: 11, bytes: 1_234_000, hits: 999 },
        { host: 'b.test', objects: 1, bytes: 567, hits: 1 },
      ],
      largest: [{ ...address, bytes: 200_000, hits: 7 }],
      hottest: [
        {
          ...address,
          address: 'https://a.test/api/v1/query_range',
          query: 'sum(\n up\u001b)',
          bytes: 9,
          hits: 8,
        },
      ],
      tiers: [
        { cache: 'default', provider: 'redis', evictions: 0, hits: 3, errors: 2, problem: 'ECONNREFUSED' },
      ],
      misses: [{ reason: 'private', requests: 600, remedy: 'Remove it.' }],
      series: [],
    };
    expect(describeSurvey(survey, NOW)).to.equal(`In memory: 12 objects, 1.2 MiB, 1,000 uses

objects  allocated  limit  evictions  read hits  errors  tier
      -          -      -          0          3       2  default/redis  DOWN: ECONNREFUSED

hit ratio  revalidated  requests  route
    50.0%        12.5%      1600  HTTPRoute shop/web

requests  recent misses
     600  private: Remove it.

   size  uses  objects  host
1.2 MiB   999       11  a.test
  567 B     1        1  b.test

   size  uses   age  largest
195 KiB     7  1h2m  https://a.test/logo.png

size  uses   age  hottest
 9 B     8  1h2m  https://a.test/api/v1/query_range  sum( up\\x1b)
`);
    const nothing = {
      total: { objects: 0, bytes: 0, hits: 0 },
      routes: [],
      hosts: [],
      largest: [],
      hottest: [],
      tiers: [],
      misses: [],
      series: [],
    };
    expect(describeSurvey(nothing, NOW)).to.equal('In memory: 0 objects, 0 B, 0 uses\n');
  });

  const variant = { status: 200, bytes: 5, ageSeconds: 61, tags: ['a', 'b'], varies: ['accept'] };
  const cached = explained({ backends: [{ cached: true }] });

  it('reports whether the next request is a hit', () => {
    expect(describeAddress({ stored: [{ ...variant, freshSeconds: 30 }] }, cached, NOW)).to.equal(
      'Cached: 200, 5 B, 1m1s old, fresh for 30s; varies by accept; tags a, b\n',
    );
    expect(describeAddress({ stored: [{ ...variant, freshSeconds: -90_000 }] }, cached, NOW)).to.contain(
      'stale for 1d1h, revalidated on the next request',
    );
  });

  it('does not list a variant for each browser', () => {
    const stored = Array.from({ length: 12 }, () => ({ ...variant, freshSeconds: 30 }));
    expect(describeAddress({ stored }, cached, NOW).split('\n').slice(-2)).to.deep.equal([
      'and 2 more variants',
      '',
    ]);
  });

  it('reports for a query to a database what becomes of it, not how old its parts are', () => {
    const query = 'cached incrementally: only missing points are fetched';
    const series = explained({ backends: [{ cached: true, query }] });
    expect(describeAddress({ stored: [], series: { objects: 7, bytes: 51_200 } }, series, NOW)).to.equal(
      `Time series query: ${query}\nCached for all queries to this path: 50 KiB in 7 blocks\n`,
    );
  });

  it('does not deny what may lie below memory', () => {
    expect(describeAddress({ stored: [], below: ['redis'] }, cached, NOW)).to.match(
      /^Not in memory. The next request checks the second tier \(redis\)/,
    );
  });

  it('gives no advice for errors that holds for good responses only', () => {
    const last = { said: 'fwd=uri-miss; fwd-status=404; detail=no-lifetime', atMs: NOW };
    expect(describeAddress({ stored: [], last }, cached, NOW))
      .to.contain('freshness.statusTTLs')
      .and.not.to.contain('defaultTTL');
  });

  it('names a failing backend or a refusal, of which the cache has no record', () => {
    const id = 'Service/a/web/80';
    const backend = { id, share: 1, policies: [], endpointCount: 1, endpoints: [] };
    const rule = { index: 0, matches: [], filters: [], policies: [], backends: [backend] };
    const problems = [
      { severity: 'error', subject: id, cause: 'The only endpoint is failing.', fix: '' },
    ] as const;
    const backends = [{ cached: true }];
    expect(addressLines({ stored: [] }, explained({ rule, problems, backends }), NOW)).to.deep.equal([
      'Not cached.',
      'The backend Service a/web:80 fails. The only endpoint is failing.',
    ]);
    const response = { status: 401, cause: 'unauthenticated' };
    expect(addressLines({ stored: [] }, explained({ response, backends }), NOW)).to.deep.equal([
      'Not cached.',
      'The gateway responds to this request with 401 (unauthenticated).',
    ]);
  });

  for (const [typed, requested] of [
    ['http://a.test:8480/x', 'http://a.test/x'],
    ['http://a.test/x', 'http://a.test:8480/x'],
  ] as const)
    it(`reports ${requested} for ${typed}, if only that form was requested`, async () => {
      const last = { said: 'fwd=uri-miss; detail=private', atMs: NOW };
      const request = {
        method: 'GET',
        scheme: 'http',
        authority: '',
        path: '/x',
        ...(!typed.includes('8480') && { assumedPort: 8480 }),
      };
      const queries = {
        report: (url: string) =>
          Promise.resolve<AddressReport>({ stored: [], ...(url === requested && { last }) }),
        explanation: () => Promise.resolve({ ...cached, request }),
      };
      expect((await lookUpAddress(typed, queries)).join(' '))
        .to.include(`result for ${requested}`)
        .and.include('detail=private');
      expect((await lookUpAddress(requested, queries))[0]).to.equal('Not cached.');
    });

  it("does not report the object of another port's route", async () => {
    const last = { said: 'fwd=uri-miss; detail=private', atMs: NOW };
    const queries = {
      report: (url: string) =>
        Promise.resolve<AddressReport>({ stored: [], ...(!url.includes('8480') && { last }) }),
      explanation: (url: string) =>
        Promise.resolve(url.includes('8480') ? explained({ routeId: 'HTTPRoute/a/admin' }) : cached),
    };
    expect((await lookUpAddress('http://a.test:8480/x', queries)).join(' ')).not.to.include('private');
  });

  it('reports why nothing is stored', () => {
    const requests = {
      stored: [],
      last: { said: 'fwd=uri-miss; fwd-status=200; detail=private', atMs: NOW - 5000 },
    };
    expect(describeAddress(requests, cached, NOW)).to.equal(`Not cached.
Last miss, 5s ago: fwd=uri-miss; fwd-status=200; detail=private
  private: the response has "Cache-Control: private"; remove it in the backend if the response may be shared
`);
    const unasked = (explanation: Explanation): string => describeAddress({ stored: [] }, explanation, NOW);
    expect(unasked(cached)).to.contain('has not been requested recently');
    expect(unasked({ problem: 'no HTTP listener is on port 81' })).to.contain('port 81');
    expect(unasked(explained({}))).to.contain('No rule');
    expect(unasked(explained({ backends: [{ cached: false }] }))).to.contain(
      'Caching is off for HTTPRoute a/b',
    );
    const backends = [{ cached: true, nothingStored: 'private: …' }];
    expect(unasked(explained({ backends }))).to.contain('has been cached: private');
  });
});
