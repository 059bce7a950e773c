/** The rule for assets that `advise` prints: which directories it names, and what happens once it is applied. */
import { hash } from 'node:crypto';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import type { AdviceState, AssetAdvice } from '../../../src/operations/management/api/advice.js';
import { cacheCommand } from '../../../src/tools/cli/cache-command.js';
import { gatewayOf } from '../../support/app/endpoint-sites.js';
import { freePort } from '../../support/free-port.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';
import * as k8s from '../../support/manifests.js';
import { Backend } from '../../support/policy-fields/backend.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

type Reply = readonly [status: number, headers?: OutgoingHttpHeaders, body?: string];
const SCRIPT = { 'content-type': 'text/javascript', 'cache-control': 'no-cache', etag: '"1"' };
const IMAGE = { ...SCRIPT, 'content-type': 'image/png' };
const forAlice =
  (otherwise: Reply) =>
  (user: string): Reply =>
    user === 'alice' ? [200, IMAGE] : otherwise;

/** Each path is beside an ordinary script, and keeps its directory from being suggested. */
const TRAPS: Readonly<Record<string, (user: string) => Reply>> = {
  '/denied/a.png': forAlice([403]),
  '/hidden/a.png': forAlice([404]),
  '/redirected/a.png': forAlice([302, { location: '/login' }]),
  '/placeholder/a.png': forAlice([200, IMAGE, 'placeholder']),
  '/language/a.js': (user) => [200, SCRIPT, user === 'alice' ? 'de' : 'en'],
  '/negotiated/a.js': () => [200, { ...SCRIPT, vary: 'Accept-Language' }],
  '/generated/messages.php': () => [200, SCRIPT],
  '/private/a.js': () => [200, { ...SCRIPT, 'cache-control': 'private' }],
  '/fallback/a.js': () => [200, { 'content-type': 'text/html' }],
  '/documents/a.pdf': () => [200, { 'content-type': 'application/pdf' }],
  '/page': () => [200, { 'content-type': 'text/html' }],
};
const ASSETS = ['/static/app.js', '/static/img/logo.png', '/generated/vendor/lib.js', '/deep/er/app.js'];
const PREFIXES = ['/static', '/generated/vendor', '/deep/er'];
const PATHS = [
  ...Object.keys(TRAPS).flatMap((path) => [path, `/${path.split('/')[1]}/ok.js`]),
  ...ASSETS,
  ...['/static/missing.js', '/photos/a.png', '/files/theme.js', '/files/uploads/USER.png', "/a'b/app.js"],
];

function replyTo({ url = '', headers }: IncomingMessage): Reply {
  const path = url.replace(/^\/backend/, '');
  if (path.includes('missing')) return [404];
  if (path === '/static/upload.png') return [403];
  const user = /sid=(\w+)/.exec(headers.cookie ?? '')?.[1] ?? '';
  const body = `${url} ${String(headers['x-site'] ?? '')}`;
  return TRAPS[path]?.(user) ?? [200, path.endsWith('.png') ? IMAGE : SCRIPT, body];
}

const FIRST_POLICY = { handler: 'proxycache', bypass: { requestCookies: 'NeverStore' } };
const setting = (name: string) => ({
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name, value: 'hunter2' }] },
});
const route = (name: string, ...rules: object[]) =>
  k8s.httpRoute(
    `shop/${name}`,
    'gw',
    rules.map((rule) => ({ ...k8s.ruleTo('web'), ...rule })),
    { hostnames: [`${name}.test`] },
  );
const ingress = (name: string, annotations: Record<string, string> = {}) =>
  k8s.ingress(
    `shop/${name}`,
    { rules: [k8s.ingressRule(`${name}.test`, 'web')] },
    { annotations: k8s.nginxAnnotations(annotations) },
  );
const login = (name: string, target: object) =>
  k8s.manifest('TricksterTrafficPolicy', `shop/${name}`, {
    targetRefs: [{ name, ...target }],
    authentication: { basic: { usersFrom: { name: 'users' } } },
  });

const cachePolicy = (name: string, settings: object) =>
  k8s.cachePolicy(`shop/${name}`, { kind: 'HTTPRoute', name }, { ...FIRST_POLICY, ...settings });
const rival = (name: string, host: string, match: object) =>
  k8s.httpRoute(`shop/${name}`, 'gw', [{ ...k8s.ruleTo('web'), matches: [match] }], { hostnames: [host] });
const CANARY = { headers: [{ name: 'X-Canary', value: '1' }] };

const BYPASSED = {
  'login-bypass': [
    route('login-bypass', {}),
    login('login-bypass', { kind: 'HTTPRoute' }),
    cachePolicy('login-bypass', {
      bypass: { ...FIRST_POLICY.bypass, cookies: ['*'], headers: ['Authorization'] },
    }),
  ],
  'cookie-bypass': [
    route('cookie-bypass', {}),
    cachePolicy('cookie-bypass', { bypass: { cookies: ['sid'] } }),
  ],
};
const APPLIED = {
  override: [route('override', {}), cachePolicy('override', { freshness: { overrideTTL: '24h' } })],
  status: [route('status', {}), cachePolicy('status', { freshness: { statusTTLs: { 200: '24h' } } })],
  'any-cookie': [
    route('any-cookie', {}),
    cachePolicy('any-cookie', { bypass: { ...FIRST_POLICY.bypass, cookies: ['*'] } }),
  ],
  neighbor: [route('neighbor', {}), rival('api', 'neighbor.test', { ...CANARY, path: { value: '/api' } })],
  plain: [route('plain', {})],
  cached: [
    route('cached', {}),
    k8s.cachePolicy('shop/cached', { kind: 'HTTPRoute', name: 'cached' }, FIRST_POLICY),
  ],
  filtered: [
    route('filtered', {
      filters: [
        setting('X-Site'),
        {
          type: 'URLRewrite',
          urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/backend' } },
        },
      ],
    }),
  ],
  'login-rule': [
    route('login-rule', { name: 'assets' }),
    login('login-rule', { kind: 'HTTPRoute', sectionName: 'assets' }),
  ],
  ingress: [
    ingress('ingress', { affinity: 'cookie' }),
    k8s.cachePolicy(
      'shop/ingress',
      { kind: 'Ingress', name: 'ingress' },
      { ...FIRST_POLICY, requestHeaders: { 'X-Site': 'a' } },
    ),
  ],
  'login-ingress': [ingress('login-ingress'), login('login-ingress', { kind: 'Ingress' })],
};
const REFUSED = {
  canary: [/by header/, route('canary', {}), rival('beta', 'canary.test', CANARY)],
  hosts: [
    /another route/,
    k8s.httpRoute('shop/hosts', 'gw', [k8s.ruleTo('web')], { hostnames: ['hosts.test', 'second.test'] }),
    rival('a-second', 'second.test', { path: { value: '/' } }),
  ],
  session: [/sessions/, route('session', { sessionPersistence: { type: 'Cookie' } })],
  header: [/by header/, route('header', {}, { matches: [{ headers: [{ name: 'X-Canary', value: '1' }] }] })],
  secret: [/credential/, route('secret', { filters: [setting('X-API-Key')] })],
  'ingress-regex': [
    /regular expression/,
    ingress('ingress-regex'),
    k8s.ingress(
      'shop/source-maps',
      { rules: [k8s.ingressRule('ingress-regex.test', 'web', '/.*\\.map$', 'ImplementationSpecific')] },
      { annotations: k8s.nginxAnnotations({ 'use-regex': 'true' }) },
    ),
  ],
  'ingress-alias': [/server-alias/, ingress('ingress-alias', { 'server-alias': 'alias.test' })],
} as const;

describe('the rule for assets that advise prints', function () {
  this.timeout(120_000);
  const advice = new Map<string, AssetAdvice>();
  const withoutRule = new Map<string, string>();
  let fetches = 0;
  let backend: Backend;
  let gateway: TestGateway;
  let port: number;

  function get(site: string, path: string, user = '') {
    const headers = {
      ...(user && { cookie: `sid=${user}` }),
      ...(user && site.startsWith('login') && { authorization: `Basic ${btoa(`${user}:secret`)}` }),
    };
    const request = { host: `${site}.test`, path: path.replace('USER', user), headers };
    return sendRequest(site.includes('ingress') ? gateway.ports.http : port, request);
  }

  async function visit(site: string): Promise<string> {
    const seen = [];
    for (const user of ['alice', 'bob'])
      for (const path of PATHS) {
        const { status, body } = await get(site, path, user);
        seen.push(`${user} ${path} ${status} ${body}`);
      }
    return seen.join('\n');
  }

  before(async () => {
    port = await freePort();
    backend = await Backend.start((request, response) => {
      fetches++;
      const [status, headers, body = 'file'] = replyTo(request);
      if (status === 200 && request.headers['if-none-match']) response.writeHead(304, headers).end();
      else response.writeHead(status, headers).end(body);
    });
    const password = `{SHA}${hash('sha1', 'secret', 'base64')}`;
    const objects = [
      k8s.gatewayClass(),
      k8s.ingressClass(),
      k8s.ingress('shop/fallback', { defaultBackend: { service: { name: 'web', port: { number: 80 } } } }),
      gatewayOf(port),
      k8s.serviceAt('shop/web', backend.port),
      k8s.secret('shop/users', { auth: `alice:${password}\nbob:${password}` }),
      ...Object.values(APPLIED).flat(),
      ...Object.values(REFUSED).flatMap(([, ...some]): object[] => some),
      ...Object.values(BYPASSED).flat(),
    ];
    const config = ingressConfig({ defaults: { addressing: 'shared' }, engine: { workers: 2 } });
    gateway = await startGateway({ objects, config });
    const observation = await fetch(`${gateway.mgmt}/trickster/advise?for=1h`);
    await Promise.all(
      Object.keys({ ...APPLIED, ...REFUSED, ...BYPASSED }).map(async (site) => {
        for (let round = 0; round < 4; round++) withoutRule.set(site, await visit(site));
      }),
    );
    for (const path of ['/deep/er/app.js?v=1', '/static/app.js']) await get('cached', path);
    await observation.body?.cancel();
    const state = async () => (await (await fetch(`${gateway.mgmt}/trickster/advice`)).json()) as AdviceState;
    await until(async () => (await state()).advice !== undefined, 50, 60_000);
    for (const one of (await state()).advice!.routes) advice.set(one.route.split('/')[2]!, one.assets!);
    // Like `kubectl apply`, an object replaces the one with its kind and name.
    const printed = [...advice.values()].flatMap(({ manifests = '' }) =>
      parseAllDocuments(manifests).map((one) => one.toJS() as object),
    );
    const all = [...objects, ...printed] as { kind: string; metadata: { name: string } }[];
    await gateway.edit([...new Map(all.map((one) => [`${one.kind}/${one.metadata.name}`, one])).values()]);
  });

  after(async () => {
    await gateway.stop();
    backend.stop();
  });

  for (const site of Object.keys(APPLIED))
    it(`names only the safe directories, saves their requests, and changes no response: ${site}`, async () => {
      const { prefixes, whyNot } = advice.get(site)!;
      expect(whyNot).to.equal(undefined);
      expect(prefixes.map(({ prefix }) => prefix)).to.have.members(PREFIXES);
      expect(prefixes[0]).to.deep.include({ prefix: '/static', savedRequests: site === 'cached' ? 15 : 14 });
      expect(prefixes[0]?.files).to.have.members(ASSETS.slice(0, 2));
      expect(await visit(site)).to.equal(withoutRule.get(site));
      const before = fetches;
      for (const path of ASSETS) await get(site, path, 'bob');
      expect(fetches - before).to.equal(0);
      for (const path of ASSETS)
        expect((await get(site, path)).status).to.equal(site.startsWith('login') ? 401 : 200);
    });

  it('gives a command for each prefix with a file that was never requested without cookies', () => {
    const checks = advice.get('cached')!.confirm.filter((line) => line.includes('without cookies'));
    expect(checks.map((line) => line.replace(/ .*: /, ' '))).to.have.members([
      "/static curl -gI 'http://cached.test/static/img/logo.png'",
      "/generated/vendor curl -gI 'http://cached.test/generated/vendor/lib.js'",
    ]);
  });

  for (const site of ['override', 'status'])
    it(`limits an inherited lifetime to five minutes: ${site}`, async () => {
      await get(site, '/static/app.js');
      const report = await cacheCommand(`http://${site}.test/static/app.js`, {
        mgmt: gateway.mgmt,
        most: '50',
      });
      expect(report).to.match(/fresh for [1-5]m/);
      expect(advice.get(site)?.manifests).to.contain('maxTTL: 5m');
      expect(advice.get('cached')?.manifests).to.not.contain('maxTTL');
    });

  for (const [site, header] of Object.entries({ 'login-bypass': 'authorization', 'cookie-bypass': 'cookie' }))
    it(`promises no saving for requests that bypass the cache: ${site}`, () => {
      expect(advice.get(site)?.prefixes).to.deep.equal([]);
      expect(advice.get(site)?.withheld.join('\n')).to.contain(
        `/deep/er: the request header ${header} prevents storing: the policy's bypass lists it`,
      );
    });

  it('lists withheld directories with equal savings by name, and counts those beyond the limit', () => {
    const { withheld } = advice.get('cookie-bypass')!;
    const prefixes = withheld.slice(0, -1).map((line) => line.split(':')[0]);
    expect(prefixes).to.have.length(15).and.deep.equal(prefixes.toSorted());
    expect(withheld.at(-1)).to.equal('and 2 more');
  });

  it('says why a directory is withheld', () => {
    expect(advice.get('plain')?.withheld).to.include.members([
      '/denied: /denied/a.png was denied',
      '/photos: it has only images, as uploads do; if everyone may read them, add the prefix yourself',
      '/language: /language/a.js differs between responses',
      '/files: /files/uploads may hold uploads, because most of its images went to only one client',
    ]);
  });

  for (const [site, [reason]] of Object.entries(REFUSED))
    it(`lists the prefixes, and says why it prints no objects: ${site}`, () => {
      expect(advice.get(site)?.whyNot).to.match(reason);
      expect(advice.get(site)?.prefixes).to.have.length(PREFIXES.length);
      expect(JSON.stringify(advice.get(site))).to.not.match(/manifests|hunter2/);
    });

  it('is reported as hits, and a file outside it as revalidated', async () => {
    const report = (path?: string) =>
      cacheCommand(path && `http://cached.test${path}`, { mgmt: gateway.mgmt, most: '50' });
    for (let count = 0; count < 30; count++) await get('cached', '/photos/a.png');
    expect(await report('/photos/a.png'))
      .to.contain('revalidated on every request')
      .and.not.contain('fresh');
    await get('cached', '/static/app.js');
    expect(await report('/static/app.js')).to.contain('fresh for');
    expect(await report()).to.match(
      /hit ratio +revalidated[^]*% +[1-9]\d*\.\d% +\d+ +HTTPRoute shop\/cached/,
    );
  });

  it('names the removed cookies if the backend denies a request', async () => {
    const statusOf = async (cookie: string) =>
      (await sendRequest(port, { host: 'plain.test', path: '/static/upload.png', headers: { cookie } }))
        .headers['cache-status'];
    expect(await statusOf('_ga=1')).to.not.contain('stripped');
    expect(await statusOf('_ga=1; sid=alice; a"b=1')).to.match(/fwd-status=403; .*; stripped-cookies="sid"$/);
    for (const url of [`http://plain.test/static/upload.png`, undefined])
      expect(await cacheCommand(url, { mgmt: gateway.mgmt, most: '50' })).to.match(
        /stripped-cookies: .*strip\.cookies removed/,
      );
  });
});
