import { expect } from 'chai';
import * as fc from 'fast-check';

import { formatReport, reportOf } from '../../../../src/tools/cli/compare/report.js';
import { compareRequest } from '../../../../src/tools/compare/compare-request.js';
import { deriveRequests } from '../../../../src/tools/compare/derive-requests.js';
import { unseenPaths } from '../../../../src/tools/compare/unseen-paths.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import { observe } from '../../../../src/tools/compare/observation.js';
import { formatRequest, parseList } from '../../../../src/tools/compare/requests.js';
import type { ProbeResponse } from '../../../../src/tools/compare/send-request.js';

type Server = Partial<ProbeResponse> | ((turn: number) => Partial<ProbeResponse>);

async function compare(before: Server, after: Server, line = 'http://a.test/x/?key=SECRET') {
  const request = parseList(line, 'urls').requests[0]!;
  const turns = { old: 0, new: 0 };
  return compareRequest(request, (side) => {
    const server = side === 'old' ? before : after;
    const response = typeof server === 'function' ? server(turns[side]++) : server;
    if (response.status === 429) return Promise.resolve(undefined);
    return Promise.resolve(observe(request, { status: 200, headers: {}, body: '', ...response }));
  });
}

const redirect = (location: string) => ({ status: 302, headers: { location } });
const cookie = (text: string) => ({ headers: { 'set-cookie': [text] } });
let requests = 0;
const nextPod = () => ({ body: `pod ${requests++ % 2}` });
const every = (period: number, response: Partial<ProbeResponse>) => (turn: number) =>
  turn % period === 1 ? response : {};
const PAGE = 'a'.repeat(256);
const coded = (coding: string, body = PAGE) => ({ body, headers: { 'content-encoding': coding } });
const caching = (value: string) => ({ headers: { 'cache-control': value } });
const json = (value: (turn: number) => object) => (turn: number) => ({
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(value(turn)),
});
const challenge = (realm: string) => ({
  status: 401,
  headers: { 'www-authenticate': `Basic realm="${realm}"` },
});
const NO_CERTIFICATE = { status: 400, requestsCertificate: true };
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
    ['a lost client certificate before a login', NO_CERTIFICATE, LOGIN, 'OPENED 400 -> 401 Digest'],
    [
      'a lost client certificate before a sign-on',
      NO_CERTIFICATE,
      redirect('https://id.test/'),
      'OPENED 400 -> 302 https://id.test',
    ],
    [
      'another refusal of a missing certificate',
      NO_CERTIFICATE,
      { ...NO_CERTIFICATE, status: 403 },
      'DIFFERS 400 -> 403',
    ],
    [
      'a page that only a canary has',
      (n) => (n === 40 ? {} : { status: 404 }),
      (n) => (n === 0 ? {} : { status: 404 }),
    ],
    [
      'a canary that only the new address has',
      { status: 404 },
      (n) => (n === 0 ? {} : { status: 404 }),
      'OPENED 404 -> 200',
    ],
    ['the default realm', challenge(''), challenge('Restricted')],
    [
      'a lost download',
      { headers: { 'content-disposition': 'attachment; filename=SECRET' } },
      {},
      'DIFFERS content-disposition: attachment -> none',
    ],
    [
      'a lost X-Robots-Tag',
      { headers: { 'x-robots-tag': 'noindex' } },
      {},
      'DIFFERS x-robots-tag: noindex -> none',
    ],
    [
      'lost exposed headers',
      { headers: { 'access-control-allow-origin': '*', 'access-control-expose-headers': 'ETag' } },
      { headers: { 'access-control-allow-origin': '*' } },
      'DIFFERS access-control-expose-headers: etag -> none',
    ],
    [
      'other JSON beside a timestamp',
      json((time) => ({ time, app: { SECRET: 'a' } })),
      json((time) => ({ time, app: { SECRET: 'b' } })),
      'DIFFERS body',
    ],
    [
      "the proxy's address in JSON, which looks like another backend",
      json((time) => ({ time, peer: '192.0.2.1' })),
      json((time) => ({ time, peer: '192.0.2.2' })),
      'DIFFERS body',
    ],
    ['two server errors', { status: 502 }, { status: 503 }],
    ['a failure', {}, { status: 503 }, 'FAILS 200 -> 5xx'],
    ['a failure of every second request', {}, every(2, { status: 500 }), 'FAILS 200 -> sometimes 5xx'],
    ['a 404 for every fourth request', {}, every(4, { status: 404 }), 'FAILS 200 -> sometimes 404'],
    ['a 503 that each retry overcomes', {}, { followsFailure: true }, 'FAILS 200 -> sometimes 5xx'],
    ['failures at both addresses', every(40, { status: 500 }), every(2, { status: 500 })],
    ['a rate limit', {}, { status: 429 }],
    ["a backend's login behind a lost address list", { status: 403 }, LOGIN, 'OPENED 403 -> 401 Digest'],
    [
      'a lost sign-on of the same host',
      redirect('/oauth2/start?rd=%2Fx'),
      redirect('/login?next=/x'),
      'OPENED 302 http://a.test -> 302 http://a.test',
    ],
    [
      "the gateway's login behind a lost address list",
      { status: 403 },
      { status: 401, headers: { 'proxy-status': 'a; error=b' } },
      'OPENED 403 -> 401',
    ],
    ['the same sign-on', redirect('/oauth2/start?rd=%2Fx'), redirect('/oauth2/start?rd=/x')],
    ['lost compression', coded('gzip'), { body: PAGE }, 'DIFFERS compression: on -> none'],
    ['another coding', coded('gzip'), coded('br')],
    ['the compression of a short body', coded('gzip', 'a'), { body: 'a' }],
    [
      'another lifetime',
      caching('no-store'),
      caching('max-age=60'),
      'DIFFERS cache-control: no-store -> max-age=60',
    ],
    ['the order of cache directives', caching('public, max-age=1'), caching('max-age=1,Public')],
    ['the lifetime of error pages', { status: 404 }, { status: 404, ...caching('no-store') }],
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

  it('ignores a lost redirect to an HTTPS page that is forbidden, but not to one that is served', async () => {
    const plain = await compare(redirect('https://a.test/x'), { status: 403 });
    const secure = (status: number) => compare({ status }, { status }, 'https://a.test/x/');
    expect(reportOf([], [await secure(403), plain], 0).findings).to.deep.equal([]);
    expect(reportOf([], [await secure(200), plain], 0).findings).to.have.length(1);
  });

  const CORS = { 'access-control-allow-origin': 'https://app.test', 'access-control-allow-methods': 'PUT' };
  const PREFLIGHT = 'OPTIONS http://a.test/ from https://app.test';
  const others: readonly (readonly [string, Server, Server, string?])[] = [
    ['GET ws://a.test/', { status: 101 }, {}, 'FAILS 101 -> 200'],
    ['GET ws://a.test/', LOGIN, { status: 101 }, 'OPENED 401 -> 101'],
    ['GET ws://a.test/', { status: 101 }, { status: 101, ...cookie('a=1') }],
    ['GET ws://a.test/', {}, { status: 502 }],
    [PREFLIGHT, { headers: CORS }, { status: 204, headers: CORS }],
    [PREFLIGHT, { status: 204, headers: CORS }, redirect('https://a.test/')],
    [
      'GET http://a.test/ from https://app.test',
      { headers: CORS },
      {},
      'DIFFERS access-control-allow-origin: https://app.test -> none',
    ],
  ];
  for (const [line, before, after, expected] of others)
    it(`gives ${expected ?? 'nothing'} for ${line} with ${JSON.stringify([before, after])}`, async () => {
      const comparison = await compare(before, after, line);
      const text = formatReport(reportOf([], [comparison], 0)).replace(`${line}  `, '');
      expect(/^([A-Z]+) +(.*)/.exec(text)?.slice(1).join(' ')).to.equal(expected);
    });

  for (const [statuses, unseen] of [
    [{ '/': 200, '/other': 404, '/api': 404, '/api/other': 404 }, ['/api']],
    [{ '/': 200, '/api': 404, '/api/other': 404, '/api/items/7': 200 }, []],
    [{ '/': 404, '/other': 404, '/api/v1': 200, '/api/v2': 404, '/api/v2/other': 404 }, ['/api/v2']],
    [{ '/api/': 404, '/api': 200, '/apiother': 404, '/apis': 502, '/admin': 403 }, ['/apis']],
  ] as const)
    it(`calls [${unseen.join()}] unseen among ${JSON.stringify(statuses)}`, async () => {
      const results = await Promise.all(
        Object.entries(statuses).flatMap(([path, status]) => [
          compare({ status }, { status }, `https://a.test${path}`),
          compare(
            redirect(`https://a.test${path}`),
            redirect(`https://a.test${path}`),
            `http://a.test${path}`,
          ),
        ]),
      );
      const [host] = reportOf(
        results.map(({ request }) => request),
        results,
        0,
      ).hosts;
      expect([host?.result, host?.paths ?? []]).to.deep.equal([
        unseen.length > 0 ? 'unseen' : 'same',
        unseen,
      ]);
    });

  it("lets no rule's page count for another rule, unlike a page that the user has added", async () => {
    const unseenOf = async (rules: readonly string[], ...pages: readonly string[]) => {
      const paths = rules.map((value) => ({ type: 'prefix' as const, value }));
      const { requests } = deriveRequests([{ hostname: 'a.test', paths, origins: [] }], EMPTY_CONFIGURATION);
      const lines = [...requests.map(formatRequest), ...pages.map((path) => `https://a.test${path}`)];
      const results = await Promise.all(
        lines.map((line) => {
          const server = { status: pages.some((path) => line.trim().endsWith(`.test${path}`)) ? 200 : 404 };
          return compare(server, server, line);
        }),
      );
      return unseenPaths(results);
    };
    expect(await unseenOf(['', '/docs'], '/docs')).to.deep.equal(['/']);
    expect(await unseenOf(['', '/docs'], '/docs', '/users/7')).to.deep.equal([]);
    expect(await unseenOf(['/docs'], '/docs')).to.deep.equal([]);
    expect(await unseenOf(['', '/api', '/api/docs'], '/', '/api/docs')).to.deep.equal(['/api']);
    expect(await unseenOf(['', '/api', '/api/docs'], '/api/docs', '/api/users')).to.deep.equal(['/']);
  });

  const reportOn = async (...pairs: readonly (readonly [string, Server, Server])[]) => {
    const results = await Promise.all(pairs.map(([url, before, after]) => compare(before, after, url)));
    return formatReport(
      reportOf(
        results.map(({ request }) => request),
        results,
        0,
      ),
    );
  };

  it('notes bodies that it could not compare', async () => {
    const echo = (via: string) => json((time) => ({ time, app: 'a', headers: { via } }));
    expect(await reportOn(['http://a.test/', echo('a'), echo('b')])).to.match(
      /^NOTE +a.test: .*\n.* 1 the same/,
    );
  });

  it('excuses a redirect only if the old address refuses its target', async () => {
    const root = ['https://a.test/', redirect('/app'), { status: 403 }] as const;
    const denied = ['https://a.test/other', { status: 403 }, { status: 403 }] as const;
    expect(await reportOn(root, denied)).to.match(/^UNSEEN/);
    expect(await reportOn(root, denied, ['https://a.test/app', {}, {}])).to.match(/^FAILS/);
  });

  it('excuses HSTS on a path only if the old address sends it on another', async () => {
    const hsts = { headers: { 'strict-transport-security': 'max-age=60' } };
    const added = ['https://a.test/ping', {}, hsts] as const;
    expect(await reportOn(added, ['https://a.test/', hsts, hsts])).to.match(/^1 host: 0 differ/);
    expect(await reportOn(added, ['https://a.test/', {}, hsts])).to.match(/^DIFFERS/);
  });

  it('sees a pattern once a URL that exists is added', async () => {
    const site = {
      hostname: 'a.test',
      paths: [{ type: 'regex', value: '/api(/|$)(.*)' } as const],
      origins: [],
    };
    const lines = deriveRequests([site], EMPTY_CONFIGURATION).requests.map(formatRequest);
    const missing = lines.map((line) => [line, { status: 404 }, { status: 404 }] as const);
    expect(await reportOn(...missing, ['https://a.test/api/users', {}, {}])).to.match(
      /^1 host: 0 differ, 1 the same/,
    );
  });

  it('calls a host unseen if too few requests fail for a report, and the same after one', async () => {
    const resultOf = async (after: Server) => {
      const comparison = await compare({}, after);
      return reportOf([comparison.request], [comparison], 0).hosts[0]?.result;
    };
    expect(await resultOf(every(10, { status: 500 }))).to.equal('unseen');
    expect(await resultOf(every(100, { status: 500 }))).to.equal('same');
  });

  it('reports no backend that fails periodically behind both addresses', async () => {
    for (let period = 2; period < 12; period++)
      for (let start = 0; start < period; start++) {
        let turn = start;
        const backend = () => (turn++ % period === 0 ? { status: 500 } : {});
        expect((await compare(backend, backend)).difference, `${start} of ${period}`).to.equal(undefined);
      }
  });

  it('reports a body exactly if six old responses agree and five new ones all differ from them', () => {
    const mostly = (body: string, length: number) =>
      fc.array(fc.constantFrom(...Array<string>(12).fill(body), 'a', 'b', 'c'), {
        minLength: length,
        maxLength: length,
      });
    return fc.assert(
      fc.property(mostly('a', 6), mostly('b', 5), async (olds, news) => {
        const { difference } = await compare(
          (n) => ({ body: olds[n] }),
          (n) => ({ body: news[n] }),
        );
        expect(difference !== undefined).to.equal(new Set(olds).size === 1 && !news.includes(olds[0]!));
      }),
    );
  });
});
