import { expect } from 'chai';

import { FixtureService, type Response } from '../../support/ingress/fixture-service.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { until } from '../../support/until.js';

const echo: Response = (request, response) => void response.end(request.url);
const transport: Response = (request, response) =>
  void response.end(`${request.httpVersion} ${'encrypted' in request.socket ? 'TLS' : 'plain'}`);
const replying =
  (status: number, headers = {}): Response =>
  (_request, response) =>
    void response.writeHead(status, headers).end();
const DENIED = 'allowlist-source-range: 192.0.2.0/24';

for (const isStrict of [false, true])
  describe(`Ingresses of ingress-nginx ${isStrict ? 'by default' : 'with nginx_strict: false'}`, function () {
    this.timeout(60_000);
    const fixture = new IngressFixture();
    const service = fixture.service('echo', echo);
    const at = (name: string, path: string, annotations = '') =>
      fixture.ingress(name, annotations, {
        host: `${name.replace(/-\d$/, '')}.test`,
        service,
        paths: { [path]: 'ImplementationSpecific' },
      });
    const withPort = (name: string, port: object) =>
      fixture.ingress(name, '', {
        service: fixture.addService(
          new FixtureService(name, [transport], { ports: [{ port: 80, ...port }] }),
        ),
      });
    const site = at('site', '/', DENIED);
    at('site-2', '/public');
    const tie = at('tie', '/?(.*)', 'use-regex: true');
    at('tie-2', '/admin', DENIED);
    const docs = at('docs', '/docs/');
    const lookahead = at('lookahead', '/(?!internal).*', 'use-regex: true');
    const segment = at('segment', '/projects/[^/]+/issues', 'use-regex: true');
    const escaped = at('escaped', '/(?!internal|a%20b).*', 'use-regex: true');
    const negated = at('negated', '/[^_].*', 'use-regex: true');
    const named = at('named', '/p/(?!@?internal)[^/]+/issues', 'use-regex: true');
    const nested = at('nested', '/proxy/https:/{2}.*', 'use-regex: true');
    fixture.ingress('nested-2', '', {
      host: 'nested.test',
      service: fixture.service('missing', replying(404)),
    });
    const slash = at('slash', '/');
    at('slash-2', '/admin/', 'auth-url: "http://auth.shop.svc/"');
    const bare = at('bare', '/old/(.*)', 'rewrite-target: https://new.test$1');
    const group = at('group', '/api(/.*)', 'rewrite-target: $1');
    const away = at('away', '/api(/.*)', 'rewrite-target: https://new.test$1');
    const moved = at('moved', '/old/(.*)', '{use-regex: true, permanent-redirect: "https://new.test/$1"}');
    const ruleOf = (host: string, path: string): string =>
      `{host: ${host}, http: {paths: [{path: "${path}", pathType: ImplementationSpecific, backend: {service: {name: echo, port: {number: 80}}}}]}}`;
    fixture.ingress('hosts', 'rewrite-target: /$1', {
      service,
      spec: `rules: [${ruleOf('one.test', '/(.*)')}, ${ruleOf('two.test', '/api/(.*)')}]`,
    });
    at('root', '/', 'app-root: /#/home');
    const mistyped = at('mistyped', '/', '{enable-cors: true, cors-allow-origin: app.test}');
    const slashed = at('slashed', '/', '{enable-cors: true, cors-allow-origin: "https://app.test/"}');
    const pathed = at('pathed', '/', '{enable-cors: true, cors-allow-origin: "https://app.test/shop"}');
    const variable = at('variable', '/', '{enable-cors: true, cors-allow-origin: $http_origin}');
    const opaque = at('opaque', '/', '{enable-cors: true, cors-allow-origin: "null", cors-max-age: 0}');
    const ports = [
      withPort('target', { port: 81, targetPort: 80 }),
      withPort('unknown', { appProtocol: 'kubernetes.io/http' }),
      withPort('https', { appProtocol: 'https' }),
    ];
    const h2c = withPort('h2c', { appProtocol: 'kubernetes.io/h2c' });
    const withCanary = (name: string, portName: string) => {
      const canary = fixture.addService(
        new FixtureService(`${name}-next`, [transport], { ports: [{ name: portName, port: 80 }] }),
      );
      fixture.ingress(canary.name, '{canary: true, canary-weight: 100}', {
        host: `${name}.test`,
        service: canary,
      });
      return { main: fixture.ingress(name, 'backend-protocol: HTTPS'), canary };
    };
    const secure = withCanary('secure', 'https').main;
    const undeclared = withCanary('undeclared', 'http').main;
    const preview = fixture.ingress('preview', '', { service: withCanary('previewed', 'https').canary });
    const routed = withCanary('routed', 'https').main;
    fixture.add(
      '{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: next, namespace: shop}, spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: routed-next, port: 80}]}]}}',
    );
    fixture.service(
      'pages',
      (request, response) => void response.writeHead(Number(request.headers['x-code'])).end('page'),
    );
    const pages = 'default-backend: pages, custom-http-errors: "401,403"';
    const login = fixture.ingress('login', `{${pages}}`, {
      service: fixture.service('login', replying(401, { 'www-authenticate': 'Basic realm="app"' })),
    });
    fixture.service('auth', replying(403));
    const forbidden = at('forbidden', '/', `{${pages}, auth-url: "http://auth.shop.svc/"}`);
    const download = fixture.ingress('download', '', {
      service: fixture.service('download', replying(200, { 'x-accel-redirect': '/files/1' })),
    });

    const query = at('query', '/q/(.*)', 'rewrite-target: /find?q=$1?');
    const fragment = at('fragment', '/(.*)', 'rewrite-target: "https://new.test/#/$1"');
    const same = at('same', '/(.*)', 'rewrite-target: /$1');
    const untouched = at('untouched', '/', 'rewrite-target: /');
    const partial = at('partial', '/app', DENIED);
    const located = at(
      'located',
      '/app',
      'server-snippet: "location /extra { proxy_pass http://echo.shop.svc; }"',
    );
    const relocated = at(
      'relocated',
      '/old',
      '{permanent-redirect: "https://new.test/", server-snippet: "location /extra { proxy_pass http://echo.shop.svc; }"}',
    );
    const anchored = ['/old(/.*)', '/old(.*)', '/old/(.*)'].map((path, index) =>
      at(`anchored${index}`, path, 'rewrite-target: "https://new.test$1#top"'),
    );
    const empty = at('empty', '/', 'allowlist-source-range: ""');
    const covered = at('covered', '/');
    const through = at('through', '/', `{ssl-passthrough: true, ${DENIED}}`);
    const unlisted = fixture.ingress('unlisted', '', { service, spec: 'tls: [{hosts: [covered.test]}]' });
    fixture.add(`
{apiVersion: v1, kind: ConfigMap, metadata: {name: nginx, namespace: shop}, data: {add-headers: shop/added, upstream-vhost: inert.test}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: added, namespace: shop}, data: {X-Frame-Options: DENY}}`);

    before(() =>
      fixture.start({
        isMigrated: false,
        ingress: {
          ...(!isStrict && { nginx_strict: false }),
          nginx_configmap: 'shop/nginx',
        },
      }),
    );
    after(() => fixture.stop());

    it(`select paths and protocols ${isStrict ? 'as ingress-nginx does' : "by the gateway's own rules"}`, async () => {
      const responses = await Promise.all([
        site.sendRequest('/public/a'),
        site.sendRequest('/publications'),
        tie.sendRequest('/admin'),
        docs.sendRequest('/docs'),
        segment.sendRequest('/projects/a%2Fb/issues'),
      ]);
      expect(responses.map(({ status }) => status)).to.deep.equal(
        isStrict ? [200, 403, 403, 301, 404] : [200, 403, 403, 200, 404],
      );
      expect((await h2c.sendRequest()).body).to.equal(isStrict ? '1.1 plain' : '2.0 plain');
      expect((await group.sendRequest('/api/a%2Fb%40')).body).to.equal('/a/b@');
    });

    it('deny every client if the allow list is empty', async () => {
      expect((await empty.sendRequest()).status).to.equal(503);
    });

    it('drop the query after a final ?, and keep a fragment', async () => {
      expect((await query.sendRequest('/q/a?x=1')).body).to.equal('/find?q=a');
      expect((await fragment.sendRequest('/a')).headers.location).to.equal('https://new.test/#/a');
    });

    it('decode a path that rewrite-target reproduces only with nginx_strict', async () => {
      expect((await same.sendRequest('/a%2Fb//c')).body).to.equal(isStrict ? '/a/b/c' : '/a%2Fb//c');
      expect((await untouched.sendRequest('/a%2Fb//c')).body).to.equal('/a%2Fb//c');
    });

    it('ignore the ConfigMap keys that ingress-nginx lacks', async () => {
      await same.sendRequest();
      expect(service.requests.at(-1)?.headers.host).to.equal('same.test');
    });

    it('apply access controls when ssl_passthrough is off', async () => {
      expect((await through.sendRequest('/', { isSecure: isStrict })).status).to.equal(403);
    });

    it('cover unmatched paths and hosts outside tls.hosts only with nginx_strict', async () => {
      const { status, headers } = await docs.sendRequest('/other');
      expect([status, headers['x-frame-options']]).to.deep.equal([404, isStrict ? 'DENY' : undefined]);
      expect((await docs.sendRequest('/healthz')).status).to.equal(200);
      expect((await partial.sendRequest('/other')).status).to.equal(isStrict ? 403 : 404);
      expect((await unlisted.sendRequest()).status).to.equal(isStrict ? 308 : 200);
    });

    it('respond to /healthz with 200 where it matches no path, despite their annotations', async () => {
      for (const one of [partial, moved, away])
        expect(await one.sendRequest('/healthz'), one.name).to.include({ status: 200, body: '' });
      expect((await site.sendRequest('/healthz')).status).to.equal(403);
    });

    if (isStrict)
      it('redirect a host that only another Ingress lists in tls.hosts', async () => {
        expect((await covered.sendRequest()).status).to.equal(308);
      });

    it('keep the host and the fragment of a redirect target that has a capture group', async () => {
      for (const one of anchored)
        expect((await one.sendRequest('/old/.a')).headers.location, one.name).to.equal(
          'https://new.test/.a#top',
        );
    });

    it("serve a snippet's location outside their paths", async () => {
      expect((await located.sendRequest('/extra')).body).to.equal('/extra');
      expect((await relocated.sendRequest('/extra')).body).to.equal('/extra');
      expect((await located.sendRequest('/other')).status).to.equal(404);
    });

    it('do not let a double or encoded slash bypass a negative lookahead', async () => {
      expect((await lookahead.sendRequest('//other')).body).to.equal('//other');
      for (const path of ['//internal', '/%2Finternal', '/a%2F..%2Finternal'])
        for (const one of [lookahead, escaped])
          expect((await one.sendRequest(path)).status, path).to.equal(404);
      expect((await negated.sendRequest('//_admin')).status).to.equal(404);
      expect((await named.sendRequest('/p/%2Finternal%2Fa/issues')).status).to.equal(404);
      expect((await named.sendRequest('/p/%40internal%2Fa/issues')).status).to.equal(404);
    });

    it('decode and merge the slashes of paths that no pattern excludes', async () => {
      const responses = await Promise.all([
        segment.sendRequest('/projects/https%3A%2F%2Fx.test%2Fa/issues'),
        segment.sendRequest('/projects/%2F/issues'),
        named.sendRequest('/p/a%2Fb/issues'),
        nested.sendRequest('/proxy/https://x.test/a'),
      ]);
      expect(responses.map(({ status }) => status)).to.deep.equal([404, 404, 404, 404]);
    });

    it('require the login of /admin/ for a path that a backend may read as /admin', async () => {
      expect((await slash.sendRequest('/admin;x')).status).to.equal(403);
      expect((await slash.sendRequest('/other;x')).status).to.equal(200);
    });

    it('do not let a capture group extend the host of a redirect', async () => {
      expect((await bare.sendRequest('/old/.other.test/x')).headers.location).to.equal(
        'https://new.test/.other.test/x',
      );
    });

    it('let a canary inherit backend TLS only on an unshared port', async () => {
      for (const one of [preview, routed])
        expect((await one.sendRequest()).body, one.name).to.equal('1.1 plain');
      expect((await undeclared.sendRequest()).body).to.equal('1.1 TLS');
    });

    it('fill rewrite-target with the capture groups of the matched path', async () => {
      expect((await group.sendRequest('/api/x?q')).body).to.equal('/x?q');
      expect((await away.sendRequest('/api/x')).headers.location).to.equal('https://new.test/x');
      expect((await moved.sendRequest('/old/x')).headers.location).to.equal('https://new.test/x');
      expect((await fixture.sendRequest({ host: 'one.test', path: '/api/x' })).body).to.equal('/api/x');
      expect((await fixture.sendRequest({ host: 'two.test', path: '/api/x' })).body).to.equal('/x');
    });

    it("keep the client's port in the redirect to app-root", async () => {
      const { headers } = await fixture.sendRequest({ host: 'root.test:30080', path: '/?q' });
      expect(headers.location).to.equal('http://root.test:30080/#/home');
    });

    it('allow only valid origins', async () => {
      const sending = { headers: { origin: 'null' } };
      expect((await mistyped.sendRequest('/', sending)).headers).to.not.have.property(
        'access-control-allow-origin',
      );
      expect(mistyped.problems().join()).to.contain('no origin is allowed');
      expect((await opaque.sendRequest('/', sending)).headers).to.include({
        'access-control-allow-origin': 'null',
        'access-control-max-age': '0',
      });
    });

    it('reach a target port, any appProtocol, and a canary with the protocol of the main Ingress', async () => {
      for (const one of ports) expect((await one.sendRequest()).body, one.name).to.equal('1.1 plain');
      expect((await secure.sendRequest()).body).to.equal('1.1 TLS');
    });

    it('show custom errors for denied requests, with their challenge', async () => {
      const { body, headers } = await login.sendRequest();
      expect([body, headers['www-authenticate']]).to.deep.equal(['page', 'Basic realm="app"']);
      expect(await forbidden.sendRequest()).to.include({ status: 403, body: 'page' });
    });

    it('allow every origin, without credentials, if cors-allow-origin is $http_origin', async () => {
      const { headers } = await variable.sendRequest('/', { headers: { origin: 'https://app.test' } });
      expect(headers['access-control-allow-origin']).to.equal('*');
      expect(headers).not.to.have.property('access-control-allow-credentials');
    });

    it('allow only the origin of a cors-allow-origin with a final slash, and none with a path', async () => {
      const allowed = async (site: typeof slashed, origin: string) =>
        (await site.sendRequest('/', { headers: { origin } })).headers['access-control-allow-origin'];
      expect(await allowed(slashed, 'https://app.test')).to.equal('https://app.test');
      expect(await allowed(slashed, 'https://other.test')).to.equal(undefined);
      expect(await allowed(pathed, 'https://other.test')).to.equal(undefined);
    });

    it('get 502, and a problem in status, when a backend sends X-Accel-Redirect', async () => {
      const { status, headers } = await download.sendRequest();
      expect([status, headers['x-accel-redirect']]).to.deep.equal([502, undefined]);
      await until(async () =>
        (await (await fetch(`http://127.0.0.1:${fixture.ports.mgmt}/trickster/problems`)).text()).includes(
          'X-Accel-Redirect',
        ),
      );
      const scrape = async () => (await fetch(`http://127.0.0.1:${fixture.ports.metrics}/metrics`)).text();
      await until(async () => (await scrape()).includes('trickster_failures_total{cause="accel-redirect"}'));
    });
  });
