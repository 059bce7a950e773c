/** Generates requests, and compares what `explain` says with what the running gateway does. */
import { expect } from 'chai';
import * as fc from 'fast-check';

import type { ExplainedResponse, Explanation } from '../../../src/operations/management/api/routes.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { AccessFixture, BASIC, passwordOf, TestIssuer } from '../../support/access/access-fixture.js';
import { needLoopbackRange } from '../../support/loopback.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';

const SEED = Number(process.env['SEED'] ?? 1);
const ROUNDS = Number(process.env['ROUNDS'] ?? 1_000);
const [PROXY, DIRECT, OFFICE] = ['127.0.0.1', '127.0.0.2', '198.51.100.7'];

const to = (name: string, rest: object = {}) => ({ name, port: 80, ...rest });
const at = (value: string, type = 'PathPrefix', rest: object = {}) => [{ path: { type, value }, ...rest }];
const redirect = (requestRedirect: object) => ({ type: 'RequestRedirect', requestRedirect });
const REWRITE = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/inner' } },
};
const AUTHORIZE = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: to('app'), http: {} },
};
const CORS = { type: 'CORS', cors: { allowOrigins: ['https://a.example'], allowMethods: ['PUT'] } };
const OFFICE_ONLY = { ipACL: { allow: [`${OFFICE}/32`] } };
const SNIPPET = `location /admin { allow ${OFFICE}; deny all; }
  location /api { return 307 https://elsewhere.example$request_uri; }
  location /old { rewrite ^/old(.*) /other$1 last; }
  location /x.php { return 444; }`;

/** Each host has these rules. A site adds filters and a policy to `admin`, or replaces a rule. */
const SITES: Record<string, { policy?: object; whole?: object; admin?: object; api?: object }> = {
  plain: {},
  addresses: { policy: OFFICE_ONLY },
  denied: { policy: { ipACL: { deny: [`${DIRECT}/32`] } } },
  detect: { policy: { ipACL: { ...OFFICE_ONLY.ipACL, mode: 'detect' } } },
  basic: { policy: { authentication: { basic: BASIC } } },
  either: { policy: { ...OFFICE_ONLY, authentication: { basic: BASIC, satisfy: 'any' } } },
  key: { policy: { authentication: { apiKey: { keysFrom: [{ name: 'keys' }] } } } },
  token: { policy: { authentication: { jwt: { keys: new TestIssuer().keys, audiences: ['shop'] } } } },
  headers: { policy: { denyHeaders: [{ name: 'X-Env', patterns: ['canary'] }] } },
  closed: { policy: { authentication: { basic: { usersFrom: { name: 'missing' } } } } },
  direct: { policy: { nginx: { locationSnippet: 'return 418;' } } },
  sticky: { api: { backendRefs: [to('blue'), to('green')], sessionPersistence: { type: 'Cookie' } } },
  condition: { policy: { nginx: { locationSnippet: `if ($remote_addr != "${DIRECT}") { return 403; }` } } },
  series: {},
  limit: { whole: { requestBody: { maxSize: '8' } } },
  snippet: { whole: { nginx: { serverSnippets: [{ snippet: SNIPPET }] } } },
  cors: { api: { filters: [CORS] }, admin: { filters: [CORS] }, policy: OFFICE_ONLY },
  moved: { admin: { backendRefs: [], filters: [redirect({ scheme: 'https', statusCode: 301 })] } },
  rewritten: { admin: { filters: [REWRITE, AUTHORIZE] }, api: { filters: [REWRITE] } },
  split: {
    api: { backendRefs: [to('blue'), to('missing'), to('app', { weight: 0 })] },
    admin: { backendRefs: [to('empty')] },
  },
};
const INGRESSES = {
  'ingress-list': { 'allowlist-source-range': `${OFFICE}/32` },
  'ingress-moved': { 'permanent-redirect': 'https://elsewhere.example/' },
  'ingress-cors': { 'enable-cors': 'true' },
};
const PATHS =
  `/ /admin /admin/ /admin/users /admin;x /Admin/users //admin /%61dmin /admin%2Fx /x/../admin /admin.php
  /admin/x.php /x.php /api /api/v1?env=canary /api/..%2Fadmin /api/%2e%2e/admin /api/..;/admin /old/page /other
  /%zz /a%00 /a\\..\\admin /healthz`.split(/\s+/);
const HEADERS: Record<string, string>[] = [
  { 'x-env': 'canary' },
  { 'x-env': 'beta' },
  { te: 'gzip' },
  { connection: 'X-Env' },
  { origin: 'https://a.example', 'access-control-request-method': 'PUT' },
  { 'x-forwarded-for': OFFICE },
  { 'x-forwarded-proto': 'https' },
  { 'x-api-key': 'right-key-of-ann' },
  passwordOf('ann'),
  { authorization: 'Bearer wrong' },
];
const HOSTS = [...Object.keys(SITES), ...Object.keys(INGRESSES), 'filtered', 'unknown'];

const requests = fc.noBias(
  fc.record({
    site: fc.constantFrom(...HOSTS),
    spelling: fc.constantFrom('%.test', '%.TEST', '%.test.', '%.test:1234'),
    path: fc.constantFrom(...PATHS),
    method: fc.constantFrom('GET', 'GET', 'POST', 'OPTIONS'),
    headers: fc
      .subarray(HEADERS, { maxLength: 3 })
      .map((all) => Object.fromEntries(all.flatMap(Object.entries))),
    client: fc.constantFrom(PROXY, DIRECT),
    namesClient: fc.constantFrom(true, true, false),
    isSecure: fc.constantFrom(false, false, true),
  }),
);
type Request = typeof requests extends fc.Arbitrary<infer T> ? T : never;

/** The statuses of the gateway's own responses, and the IDs of the backends that get requests. */
function outcomesOf({ response, rule, backends }: ExplainedResponse): unknown[] {
  if (response) return [response.status];
  return (rule?.backends ?? []).flatMap(({ id, share }, index) =>
    share > 0 ? (backends?.[index]?.response?.status ?? id ?? '') : [],
  );
}

/** An unchecked step may refuse the request. A snippet that lacks the client's address may also admit it. */
function isUndecided({ unchecked }: ExplainedResponse, isServed: boolean): boolean {
  return unchecked?.some((step) => !isServed || step.startsWith('address check')) ?? false;
}

describe('explain, for generated requests', function () {
  this.timeout(600_000);
  const fixture = new AccessFixture();
  /** An Ingress class takes the ports of the Gateway, so it needs a gateway of its own. */
  const ingresses = new AccessFixture();

  before(async () => {
    for (const name of ['app', 'blue', 'green'])
      for (const each of [fixture, ingresses])
        each.service(name, (request, response) => {
          request.resume().on('end', () => response.writeHead(200, { 'x-backend': name }).end());
        });
    fixture.object(k8s.service('shop/empty'));
    fixture.secret('keys', { ann: 'right-key-of-ann' });
    const canary = { headers: [{ name: 'x-env', value: 'canary' }] };
    const beta = { headers: [{ name: 'x-env', value: 'beta' }] };
    for (const [name, { policy, whole, admin, api }] of Object.entries(SITES)) {
      fixture.route(name, [
        { name: 'admin', matches: at('/admin'), backendRefs: [to('blue')], ...admin },
        { name: 'api', matches: at('/api'), ...api },
        { name: 'canary', matches: at('/api', 'PathPrefix', canary), backendRefs: [to('green')] },
        { name: 'beta', matches: at('/api', 'PathPrefix', beta), backendRefs: [to('blue')] },
        { name: 'scripts', matches: at('/.*\\.php', 'RegularExpression'), backendRefs: [to('green')] },
        { name: 'other', matches: at('/other'), backendRefs: [to('green')] },
        { name: 'rest', matches: at('/') },
      ]);
      if (policy) fixture.traffic(`${name}/admin`, policy);
      if (whole) fixture.traffic(name, whole);
    }
    fixture.object(
      k8s.cachePolicy('shop/series', 'series', {
        provider: 'prometheus',
        timeSeries: { maxQueryRange: '1h' },
      }),
    );
    fixture.listenerSet('filtered', { requests: [AUTHORIZE] });
    ingresses.object(k8s.ingressClass());
    for (const [name, annotations] of Object.entries(INGRESSES)) {
      const ingress = (id: string, service: string, path: string, metadata = {}) =>
        k8s.ingress(
          `shop/${id}`,
          { ingressClassName: 'nginx', rules: [k8s.ingressRule(`${name}.test`, service, path)] },
          metadata,
        );
      ingresses.object(ingress(name, 'blue', '/admin', { annotations: k8s.nginxAnnotations(annotations) }));
      ingresses.object(ingress(`${name}-api`, 'app', '/api'));
    }
    await Promise.all([fixture.start(), ingresses.start()]);
  });

  after(() => Promise.all([fixture.stop(), ingresses.stop()]));

  const explain = (words: string[], flags = {}, { managementPort } = fixture) =>
    explainCommand(words, { mgmt: `http://127.0.0.1:${managementPort}`, ...flags });

  async function explainAndSend(request: Request) {
    const { site, spelling, path, method, client, namesClient, isSecure } = request;
    const gateway = site in INGRESSES ? ingresses : fixture;
    const host = spelling.replace('%', site);
    const body = method === 'POST' ? 'sixteen  bytes..' : undefined;
    const headers = { ...request.headers, ...(body && { 'content-length': '16' }) };
    const origin = isSecure
      ? `https://${site}.test:${gateway.httpsPort}`
      : `http://127.0.0.1:${gateway.httpPort}`;
    const header = Object.entries({ host, ...headers }).map((pair) => pair.join(': '));
    // Forwarding headers count only from a client that is known to be a proxy.
    const isNamed = namesClient || client === PROXY;
    const text = await explain(
      [method, origin + path],
      {
        header,
        output: 'json',
        ...(isNamed && { client }),
      },
      gateway,
    );
    const served = await sendRequest(
      { http: gateway.httpPort, https: gateway.httpsPort },
      {
        host,
        path,
        method,
        headers,
        body,
        isSecure,
        localAddress: client,
        tls: { servername: `${site}.test` },
      },
    ).catch(() => ({ status: 0, headers: {} as Record<string, undefined> }));
    return { served, ...(JSON.parse(text) as Explanation) };
  }

  /** Returns the kind of the outcome. */
  async function compare(request: Request): Promise<string> {
    const { served, problem, answers: [answer] = [] } = await explainAndSend(request);
    const context = `${JSON.stringify(request)} got ${served.status}\n${answer?.summary ?? problem}\n`;
    const backend = served.headers['x-backend'];
    if (!answer) {
      expect(problem, context).to.include(`responds with ${served.status}`);
      return 'invalid';
    }
    if (isUndecided(answer, backend !== undefined)) return 'unchecked';
    expect(outcomesOf(answer), context).to.include(
      backend ? `Service/shop/${String(backend)}/80` : served.status,
    );
    if (answer.response) expect(answer.response.location, context).to.equal(served.headers.location);
    return `${backend ? 'backend' : served.status}${answer.otherReadings ? ' by another reading' : ''}`;
  }

  it('says what the gateway does', async function () {
    needLoopbackRange(this);
    const seen = new Map<string, number>();
    for (const request of await fc.sample(requests, { seed: SEED, numRuns: ROUNDS })) {
      const outcome = await compare(request);
      seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
    }
    expect([...seen.keys()], JSON.stringify([...seen])).to.include.members([
      ...'backend invalid unchecked 0 204 301 401 403 404 413 418 500 503'.split(' '),
      ...['403', '401', '400', 'backend'].map((outcome) => `${outcome} by another reading`),
    ]);
    expect(seen.get('unchecked')).to.be.below(ROUNDS / 10);
  });

  const urlOf = (site: string, path: string) => `http://${site}.test:${fixture.httpPort}${path}`;

  it('lists the guard that another reading of the path adds, and no backend for a refused client', async () => {
    const text = await explain([urlOf('addresses', '/admin;x')], { client: DIRECT });
    expect(text)
      .to.include(`request: GET ${urlOf('addresses', '/admin;x')}`)
      .and.include('matches rule "rest"')
      .and.include('responds with 403')
      .and.match(/rule: HTTPRoute shop\/addresses, rule admin\s+guards:\s+- IP ACL/)
      .and.not.include('backends:');
    expect(await explain([urlOf('addresses', '/admin;x')])).to.include('IP ACL (needs the client IP)');
  });

  it('shows the backend behind a login, and does not reveal whether a password is right', async () => {
    const url = urlOf('basic', '/admin');
    expect(await explain([url]))
      .to.include('responds with 401')
      .and.include('Service shop/blue:80');
    const [right, wrong] = await Promise.all(
      [passwordOf('ann').authorization, `Basic ${btoa('ann:guess')}`].map((value) =>
        explain([url], { header: [`Authorization: ${value}`] }),
      ),
    );
    expect(right).to.equal(wrong).and.include('basic authentication').and.not.include('responds with');
  });

  it('gives the refusal of a query that exceeds a limit as the result', async () => {
    const path = '/api/v1/query_range?query=up&start=0&end=90000&step=60';
    expect((await sendRequest(fixture.httpPort, { host: 'series.test', path })).status).to.equal(400);
    expect(await explain([urlOf('series', path)])).to.include('responds with 400');
  });

  it("says that a session, or the client's address in a snippet, can change the result", async () => {
    expect(await explain([urlOf('sticky', '/api')])).to.include('session persistence');
    expect(await explain([urlOf('condition', '/admin')])).to.include('address check of a snippet');
    expect(await explain([urlOf('condition', '/admin')], { client: DIRECT })).not.to.match(
      /address check|responds with/,
    );
    expect(await explain([urlOf('direct', '/admin')])).not.to.include('address check');
  });

  it('tells rules apart that differ only in a hidden header value', async () => {
    const [canary, beta] = await Promise.all(
      ['canary', 'beta'].map((value) => explain([urlOf('plain', '/api')], { header: [`X-Env: ${value}`] })),
    );
    expect(canary).to.include('[header x-env: value 1]');
    expect(beta).to.include('[header x-env: value 2]');
  });

  it('assumes http:// without a scheme, and takes wss:// for https://', async () => {
    for (const url of [`plain.test:${fixture.httpPort}/x`, `wss://plain.test:${fixture.httpsPort}/x`])
      expect(await explain([url]), url).to.include('matches rule "rest" of HTTPRoute shop/plain');
  });

  for (const [words, header, message] of [
    [['ftp://plain.test/'], [], 'The scheme "ftp" is not supported'],
    [['htp://plain.test/'], [], 'The scheme "htp" is not supported'],
    [['http:/plain.test/'], [], 'is not a URL'],
    [['hello world'], [], '"hello world" is not a URL'],
    [['hello', 'world'], [], '"hello" is not an HTTP method'],
    [['/cart'], [], 'has no host'],
    [['plain.test:99999'], [], 'host or port is invalid'],
    [['plain.test'], ['X-Env=canary'], '"X-Env" is not in the form "Name: value"'],
    [['plain.test'], ['Host: a', 'host: b'], 'only one Host'],
    [['plain.test'], [`Cookie: ${'x'.repeat(20_000)}`], 'too long to explain'],
  ] as const)
    it(`names the mistake in ${[...words, ...header].join(' ').slice(0, 40)}`, async () => {
      const error: unknown = await explain([...words], { header }).catch((thrown: unknown) => thrown);
      expect(String(error)).to.include(message);
    });
});
