import { hash } from 'node:crypto';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { needLoopbackRange } from '../../support/loopback.js';

const PAGES: Readonly<Record<string, string>> = {
  '/': 'node_list',
  '/news/1': 'node:1 node_list',
  '/news/12?page=2': 'node:12',
  '/site.css': '',
  '/other/1': 'node:1',
};
const OWN = Object.keys(PAGES).filter((path) => path !== '/other/1');
const NEWS = ['/news/1', '/news/12?page=2'];
const CMS = '192.0.2.10';

describeOverProtocols('PURGE and BAN', function (protocol) {
  this.timeout(120_000);
  const fixture = new AccessFixture(protocol);
  const methods: string[] = [];
  fixture.service('app', ({ method = '', url = '' }, response) => {
    methods.push(method);
    response
      .writeHead(method === 'GET' ? 200 : 405, {
        'cache-control': 'max-age=600',
        'cache-tag': PAGES[url] ?? '',
      })
      .end(url);
  });
  fixture.route('blog');
  fixture.cache('blog', {
    strip: { query: ['utm_*'] },
    invalidation: {
      tagHeaders: ['Cache-Tag', 'X-Magento-Tags'],
      purgeRequests: { allowFrom: [CMS], tokenSHA256: [hash('sha256', 'secret')] },
    },
  });
  // Another policy of the same namespace, on the same host.
  fixture.route('other', [{ matches: [{ path: { value: '/other' } }] }], ['blog.test']);
  fixture.cache('other');

  before(() => fixture.start(2));
  after(() => fixture.stop());

  /** Caches every page, sends the purge, and returns its status and the pages that are no hits any more. */
  async function purge(line: string, headers: Readonly<Record<string, string>>, isDirect = false) {
    const [method = '', path = ''] = line.split(' ');
    const isHit = async (page: string): Promise<boolean> =>
      String((await fixture.send({ host: 'blog.test', path: page })).headers['x-trickster-result']).endsWith(
        '=hit',
      );
    for (const page of Object.keys(PAGES)) await isHit(page);
    const { status, body } = await fixture.send({ host: 'blog.test', method, path, headers, isDirect });
    const missed: string[] = [];
    for (const page of Object.keys(PAGES)) if (!(await isHit(page))) missed.push(page);
    return { status, body, missed };
  }

  for (const [line, headers, expected] of [
    ['PURGE /news/1', { 'x-purge-method': 'default' }, ['/news/1']],
    ['PURGE /news/12?page=2&utm_source=a', {}, ['/news/12?page=2']],
    ['PURGE /news/1', { 'x-datadog-tags': '_dd.p.dm=-1', 'surrogate-capability': 'a=ESI/1.0' }, ['/news/1']],
    ['PURGE /news/*', {}, NEWS],
    ['PURGE /.*', { 'x-purge-method': 'regex' }, OWN],
    ['PURGE /news/.*', { 'x-purge-method': 'regex' }, NEWS],
    ['PURGE /news/1', { 'fastly-soft-purge': '1' }, ['/news/1']],
    ['PURGE /', { 'xkey-purge': 'node:12 node:99' }, ['/news/12?page=2']],
    ['BAN /', { 'cache-tags': 'node:1|node:99' }, ['/news/1']],
    ['BAN /', { 'purge-cache-tags': 'node_list' }, ['/', '/news/1']],
    ['BAN /', { 'x-cache-tags': '(^|,)(node\\:1|node\\:99)(,|$)' }, ['/news/1']],
    ['BAN /', { 'x-url': '\\.(css|js)$', 'x-host': '.*' }, ['/site.css']],
    ['BAN /', { 'x-url': '^/[a-z]+/[0-9]$' }, ['/news/1']],
    ['PURGE /', { 'x-magento-tags-pattern': '((^|,)node:1(,|$))|((^|,)node:9(,|$))' }, ['/news/1']],
    ['PURGEKEYS /', { 'xkey-softpurge': 'node:1' }, ['/news/1']],
    ['URIBAN /news/1', {}, ['/news/1']],
    ['BAN /', { 'apiplatform-ban-regex': '(node\\:1|/books/1)($|\\,)' }, ['/news/1']],
    ['BAN /', { 'apiplatform-ban-regex': '((^|\\,)node\\:1($|\\,))|((^|\\,)/books($|\\,))' }, ['/news/1']],
    ['BAN /news', {}, NEWS],
    ['BAN /', {}, OWN],
  ] as const)
    it(`${line} with ${JSON.stringify(headers)} purges only ${expected.join(' ')}`, async () => {
      const { status, body, missed } = await purge(line, { ...headers, 'x-forwarded-for': CMS });
      expect([status, missed]).to.deep.equal([200, expected]);
      expect(JSON.parse(body)).to.deep.equal({ complete: true, objects: expected.length, replicas: 1 });
    });

  it('refuses a body of unknown length, unless it is empty', async () => {
    const chunked = protocol === 'TCP' ? [{ 'transfer-encoding': 'chunked' }] : [];
    for (const framing of [undefined, ...chunked]) {
      const request = { host: 'blog.test', method: 'PURGE', isHttp2: !framing };
      const headers = { 'x-forwarded-for': CMS, ...framing };
      const typed = { ...headers, 'content-type': 'application/json' };
      expect(await fixture.send({ ...request, headers: typed, body: '' })).to.include({ status: 200 });
      for (const body of ['1', '{"tags":["node:1"]}'])
        expect(await fixture.send({ ...request, headers, body })).to.include({ status: 400 });
    }
  });

  it('refuses PURGEKEYS without tags', async () => {
    expect(await purge('PURGEKEYS /', { 'x-forwarded-for': CMS })).to.deep.include({
      status: 400,
      missed: [],
    });
  });

  it('accepts a purge with a valid token from any address', async () => {
    for (const headers of [{ authorization: 'Bearer secret' }, { 'x-purge-token': 'secret' }])
      expect(await purge('PURGE /', headers)).to.deep.include({ status: 200, missed: ['/'] });
  });

  it('refuses other clients, a wrong token, and an address that no trusted proxy has reported', async function () {
    needLoopbackRange(this);
    for (const headers of [{}, { 'x-purge-token': hash('sha256', 'secret') }, { 'x-forwarded-for': CMS }])
      expect(await purge('PURGE /', headers, true)).to.deep.include({ status: 403, missed: [] });
  });

  it('responds with 400 to a PURGE with an unsupported selector header', async () => {
    for (const name of [
      'x-url',
      'surrogate-keys',
      'x-surrogate-key',
      'ykey-purge',
      'key',
      'x-purge-all',
      'x-typo3-tags',
      'x-litespeed-purge',
    ])
      expect(await purge('PURGE /', { [name]: 'a', 'x-forwarded-for': CMS }), name).to.deep.include({
        status: 400,
        missed: [],
      });
  });

  it('responds with 400 and purges nothing for a BAN with an invalid or unsupported pattern', async () => {
    for (const headers of [
      { 'x-url': '(' },
      { 'x-url': 'a{500}' },
      { 'x-shop-tags-pattern': 'node:1' },
      { 'x-purge-method': 'fuzzy' },
      { 'cache-tags': '' },
      { 'cache-tags': 'node:.*' },
    ])
      expect(await purge('BAN /', { ...headers, 'x-forwarded-for': CMS })).to.deep.include({
        status: 400,
        missed: [],
      });
  });

  it('reaches the backend only on routes whose policy does not handle it', async () => {
    expect(await purge('PURGE /other/1', { 'x-forwarded-for': CMS })).to.deep.include({
      status: 405,
      missed: [],
    });
    expect(methods.filter((method) => method !== 'GET')).to.deep.equal(['PURGE']);
  });
});
