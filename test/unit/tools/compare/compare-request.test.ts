import { expect } from 'chai';
import fc from 'fast-check';

import { formatReport, reportOf } from '../../../../src/tools/cli/compare/report.js';
import { compareRequest } from '../../../../src/tools/compare/compare-request.js';
import { observe } from '../../../../src/tools/compare/observation.js';
import type { ProbeResponse } from '../../../../src/tools/compare/send-request.js';

type Server = Partial<ProbeResponse> | ((turn: number) => Partial<ProbeResponse>);

async function compare(before: Server, after: Server, url = 'http://a.test/x/?key=SECRET') {
  const request = { method: 'GET' as const, url: new URL(url) };
  const turns = { old: 0, new: 0 };
  return compareRequest(request, (side) => {
    const server = side === 'old' ? before : after;
    const response = typeof server === 'function' ? server(turns[side]++) : server;
    if (response.status === 429) return Promise.resolve(undefined);
    return Promise.resolve(observe(request.url, { status: 200, headers: {}, body: '', ...response }));
  });
}

const redirect = (location: string) => ({ status: 302, headers: { location } });
const cookie = (text: string) => ({ headers: { 'set-cookie': [text] } });
let requests = 0;
const nextPod = () => ({ body: `pod ${requests++ % 2}` });
const LOGIN = { status: 401, headers: { 'www-authenticate': 'Digest nonce="SECRET"' } };

describe('the rule of compare', () => {
  const cases: readonly (readonly [string, Server, Server, string?])[] = [
    ['a lost login', LOGIN, {}, 'OPENED 401 Digest -> 200'],
    ["a backend's 404 behind a lost login", LOGIN, { status: 404 }, 'OPENED 401 Digest -> 404'],
    [
      "the gateway's 404",
      LOGIN,
      { status: 404, headers: { 'proxy-status': 'a; error=b' } },
      'DIFFERS 401 Digest -> 404',
    ],
    [
      'a lost login redirect',
      (n) => redirect(`https://id.test/SECRET?state=${n}`),
      {},
      'OPENED 302 https://id.test -> 200',
    ],
    ['a lost HTTPS redirect', redirect('https://a.test/x/'), {}, 'DIFFERS 302 https://a.test -> 200'],
    ['a dropped trailing slash', redirect('https://a.test/x'), redirect('https://a.test/x/')],
    [
      'another target beside a random query',
      (n) => redirect(`/SECRET?${n}`),
      redirect('/b?0'),
      'DIFFERS location',
    ],
    ['two server errors', { status: 502 }, { status: 503 }],
    ['a failure', {}, { status: 503 }, 'FAILS 200 -> 5xx'],
    ['a rate limit', {}, { status: 429 }],
    ['a lost login before a 429', (n) => (n < 2 ? LOGIN : { status: 429 }), {}, 'OPENED 401 Digest -> 200'],
    ['a lost login before a 503', (n) => (n < 2 ? LOGIN : { status: 503 }), {}, 'OPENED 401 Digest -> 200'],
    [
      "an application's redirect behind a lost login",
      LOGIN,
      redirect('/home'),
      'OPENED 401 Digest -> 302 http://a.test',
    ],
    [
      "the header of Traefik's 404",
      { status: 404, headers: { 'x-content-type-options': 'nosniff' } },
      { status: 404 },
    ],
    [
      'a redirect behind a lost single sign-on',
      redirect('https://id.test/'),
      redirect('/home'),
      'OPENED 302 https://id.test -> 302 http://a.test',
    ],
    ['a round-robin over two pods', nextPod, nextPod],
    [
      'a lost certificate',
      { certificate: 'valid' },
      { certificate: 'untrusted' },
      'FAILS certificate: valid -> untrusted',
    ],
    ['cookie values and dates', cookie('s=1; Max-Age=5'), cookie('s=2;expires=Fri; SameSite=Lax')],
    ['a cookie attribute', cookie('s=SECRET; Secure'), cookie('s=SECRET'), 'DIFFERS cookies: s; secure -> s'],
    [
      'a lost policy with a nonce',
      (n) => ({ headers: { 'content-security-policy': `'nonce-${n}'` } }),
      {},
      'DIFFERS content-security-policy: set -> none',
    ],
    [
      'another dynamic page',
      (n) => ({ body: `<title>SECRET</title>${n}` }),
      { body: '<title>b</title>' },
      'DIFFERS title',
    ],
    ['default error pages', { status: 404, body: 'a' }, { status: 404, body: 'b' }],
    [
      'a lost error page',
      { status: 404, body: 'a'.repeat(1001) },
      { status: 404 },
      'DIFFERS error page: custom -> none',
    ],
    [
      'control characters',
      {},
      { headers: { 'x-frame-options': '\x9b2J' } },
      String.raw`DIFFERS x-frame-options: none -> \x9b2J`,
    ],
  ];
  for (const [title, before, after, expected] of cases)
    it(`${expected === undefined ? 'ignores' : 'reports'} ${title}`, async () => {
      const comparison = await compare(before, after);
      const report = reportOf([comparison.request], [comparison], 0);
      expect(/^(\w+) +GET \S+ {2}(.*)/.exec(formatReport(report))?.slice(1).join(' ')).to.equal(expected);
      expect(JSON.stringify(report)).to.not.include('SECRET');
    });

  it('ignores a lost redirect to an HTTPS page that does not exist', async () => {
    const plain = await compare(redirect('https://a.test/x'), { status: 404 });
    const secure = await compare({ status: 404 }, { status: 404 }, 'https://a.test/x/');
    expect(reportOf([], [plain], 0).findings).to.have.length(1);
    expect(reportOf([], [secure, plain], 0).findings).to.deep.equal([]);
  });

  it('reports a body exactly if six old responses agree and five new ones all differ from them', () => {
    const mostly = (body: string, length: number) =>
      fc.array(fc.constantFrom(...Array<string>(12).fill(body), 'a', 'b', 'c'), {
        minLength: length,
        maxLength: length,
      });
    return fc.assert(
      fc.asyncProperty(mostly('a', 6), mostly('b', 5), async (olds, news) => {
        const { difference } = await compare(
          (n) => ({ body: olds[n] }),
          (n) => ({ body: news[n] }),
        );
        expect(difference !== undefined).to.equal(new Set(olds).size === 1 && !news.includes(olds[0]!));
      }),
    );
  });
});
