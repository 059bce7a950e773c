/** `kubectl trickster diff -n`, against a real gateway that also serves the platform and another team. */
import { expect } from 'chai';

import { selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { describeWithLoopbackRange } from '../../support/loopback.js';
import * as k8s from '../../support/manifests.js';
import { diffAsOperator, diffAsTeam, type TeamDiff } from '../../support/namespace-diff.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const GROUP = 'gateway.networking.k8s.io';
const EDGE = { namespace: 'infra', name: 'edge' };
const ALL = { namespaces: { from: 'All' } };
const ACL = { ipACL: { allow: ['192.0.2.0/24'] } };

const namespace = (name: string, hosts: string, labels: object = {}) =>
  k8s.manifest('Namespace', name, undefined, { labels, annotations: { 'trickstercache.org/hosts': hosts } });
const route = (
  id: string,
  backend: string,
  { parent = EDGE, host = 'shop.test', path = '/' }: { parent?: object; host?: string; path?: string } = {},
) =>
  k8s.httpRoute(id, parent, [{ matches: [{ path: { value: path } }], ...k8s.ruleTo(backend) }], {
    hostnames: [host],
  });
const ingress = (backend: string, ingressClassName = 'web') =>
  k8s.ingress('shop/old', { ingressClassName, rules: [k8s.ingressRule('old.shop.test', backend)] });
const since = (year: number) => (one: k8s.Manifest) => ({
  ...one,
  metadata: { ...one.metadata, creationTimestamp: `${year}-01-01T00:00:00Z` },
});
const nginxIngress = (id: string, backend: string, annotations: Record<string, string> = {}) =>
  k8s.ingress(
    id,
    { rules: [k8s.ingressRule(`old.${id.split('/')[0]}.test`, backend)] },
    { annotations: k8s.nginxAnnotations(annotations) },
  );

describe('kubectl trickster diff -n with the shared address', suite('shared'));
describeWithLoopbackRange('kubectl trickster diff -n with an address for each Gateway', suite('pool'));

function suite(addressing: string): (this: Mocha.Suite) => void {
  return function () {
    this.timeout(120_000);
    const certificate = selfSigned(['shop.test']);
    let gateway: TestGateway;
    let ingressPort: number;
    let live: readonly object[] = [];

    const edge = (id = 'infra/edge', allowedRoutes: object = ALL, spec: object = {}) =>
      k8s.gateway(
        id,
        [
          { name: 'http', protocol: 'HTTP', port: gateway.ports.http, allowedRoutes },
          { name: 'staff', protocol: 'HTTP', port: gateway.ports.http, hostname: 'staff.infra.test' },
        ],
        { allowedListeners: ALL, ...spec },
      );
    const listenerSet = (owner: string, hostname: string, listener: object = {}) => [
      k8s.tlsSecret(`${owner}/tls`, certificate),
      k8s.manifest('ListenerSet', `${owner}/set`, {
        parentRef: EDGE,
        listeners: [
          {
            name: 'https',
            protocol: 'HTTPS',
            port: gateway.ports.https,
            hostname,
            tls: { certificateRefs: [{ name: 'tls' }] },
            ...listener,
          },
        ],
      }),
    ];
    const classWith = (data: object) => [
      k8s.gatewayClass('trickster', {
        parametersRef: { group: '', kind: 'ConfigMap', namespace: 'infra', name: 'class' },
      }),
      k8s.configMap('infra/class', data),
    ];

    before(async () => {
      const [httpPort, httpsPort] = [await freePort(), await freePort()];
      ingressPort = httpPort;
      gateway = await startGateway({
        objects: ({ http }) => [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('a/b', [{ name: 'http', protocol: 'HTTP', port: http }]),
        ],
        config: {
          caches: { large: { provider: 'memory' } },
          ip_acls: { office: { allow: ['198.51.100.0/24'] } },
          kubernetes: {
            defaults: { addressing },
            secret_namespaces: ['shop', 'blog'],
            ingress: {
              http_port: httpPort,
              https_port: httpsPort,
              controllers: ['k8s.io/ingress-nginx'],
              nginx_configmap: 'infra/nginx',
              tcp_services_configmap: 'infra/tcp',
            },
          },
        },
      });
    });

    after(() => gateway.stop());

    /** Later objects replace earlier ones with the same name. */
    async function serve(...more: readonly k8s.Manifest[]): Promise<void> {
      const all = [
        k8s.gatewayClass(),
        k8s.addressPool('loopback', ['127.0.0.1', '127.0.0.2', '127.0.0.3']),
        k8s.ingressClass('web', 'trickstercache.org/gateway-controller'),
        k8s.ingressClass(),
        k8s.configMap('infra/nginx', {}),
        namespace('infra', `staff.infra.test, :${gateway.ports.http}`),
        edge(),
        ...['shop/a', 'shop/b', 'blog/pages'].map((id) => k8s.serviceAt(id, 1)),
        route('shop/web', 'a'),
        route('blog/pages', 'pages', { host: 'blog.test' }),
        ...more,
      ];
      live = [
        ...new Map(
          all.map((one) => [`${one.kind} ${one.metadata.namespace} ${one.metadata.name}`, one]),
        ).values(),
      ];
      await gateway.edit(live);
    }

    const diff = (...files: readonly object[]) => diffAsTeam(gateway, 'shop', { live, files });

    /** The result is complete, and has the findings that an operator gets from all objects and the configuration file. */
    async function expectLikeOperator(
      kinds: readonly string[],
      ...files: readonly object[]
    ): Promise<TeamDiff> {
      const team = await diff(...files);
      expect(team.inconclusive).to.deep.equal([]);
      expect(team.findings).to.deep.equal(diffAsOperator(gateway, live, files).findings);
      expect(team.findings.map(({ kind }) => kind)).to.deep.equal(kinds);
      return team;
    }

    async function expectInconclusive(note: RegExp, ...files: readonly object[]): Promise<TeamDiff> {
      const team = await diff(...files);
      expect(team.inconclusive.map(({ subject, reason }) => `${subject}: ${reason}`).join('\n')).to.match(
        note,
      );
      expect(team.exitCode).to.equal(1);
      return team;
    }

    describe('is complete', () => {
      it('for a host that the namespace serves alone on a shared Gateway', async () => {
        await serve(k8s.trafficPolicy('shop/guard', 'web', ACL));
        expect((await expectLikeOperator([], route('shop/web', 'a'))).exitCode).to.equal(0);
        expect((await expectLikeOperator(['backend'], route('shop/web', 'b'))).exitCode).to.equal(0);
        const open = await expectLikeOperator(['unprotected'], route('shop/cart', 'a', { path: '/cart' }));
        expect(open.exitCode).to.equal(1);
        expect(open.response).not.to.match(/blog|staff|office/);
      });

      it('for files without a namespace', async () => {
        await serve();
        const { findings, inconclusive } = await diff(route('web', 'b'));
        expect(findings.map(({ message }) => message)).to.deep.equal([
          'moves from Service shop/a:80 to Service shop/b:80',
        ]);
        expect(inconclusive).to.deep.equal([]);
      });

      it("for a policy that names a cache of the gateway's configuration", async () => {
        await serve();
        const policy = (cacheName: string) =>
          k8s.cachePolicy('shop/pages', 'web', { handler: 'proxycache', cacheName });
        await expectLikeOperator(['caching'], policy('large'));
        expect((await diff(policy('lrage'))).findings.map(({ kind }) => kind)).to.include('condition');
      });

      it('for a class that caches every route', async () => {
        await serve(...classWith({ cache_name: 'large' }));
        await expectLikeOperator(['backend', 'caching'], route('shop/web', 'b'));
      });

      it("for a wildcard beside another team's host, which stays unnamed", async () => {
        await serve(route('shop/web', 'a', { host: '*.test' }));
        const { response } = await expectLikeOperator(
          ['backend'],
          route('shop/web', 'b', { host: '*.test' }),
        );
        expect(response).not.to.contain('blog');
      });

      it('for a wildcard that serves only its granted name', async () => {
        await serve(
          ...classWith({ hostname_grants: 'block' }),
          namespace('shop', 'shop.test'),
          route('shop/web', 'a', { host: '*.test' }),
        );
        await expectLikeOperator(['backend'], route('shop/web', 'b', { host: '*.test' }));
      });

      it('for an Ingress', async () => {
        await serve(ingress('a'));
        const { findings } = await expectLikeOperator(['backend'], ingress('b'));
        expect(findings[0]?.subject).to.equal(`http://old.shop.test:${ingressPort}`);
      });

      it("beside another team's Ingresses of other classes, which stay unnamed", async () => {
        const listener = { name: 'http', protocol: 'HTTP', port: ingressPort, allowedRoutes: ALL };
        const other = nginxIngress('blog/old', 'pages');
        await serve(
          ingress('a'),
          other,
          ...(addressing === 'shared' ? [k8s.gateway('infra/edge', [listener])] : []),
        );
        const { response } = await expectLikeOperator(
          ['backend', 'backend'],
          ingress('b'),
          route('shop/web', 'b'),
        );
        expect(response).not.to.match(/blog|"name":"nginx"/);
      });

      it('for the weight of a canary Ingress', async () => {
        const canary = (weight: string) =>
          nginxIngress('shop/next', 'b', { canary: 'true', 'canary-weight': weight });
        await serve(nginxIngress('shop/old', 'a'), canary('10'));
        await expectLikeOperator(['backend', 'backend'], canary('100'));
      });

      it('for an Ingress with a redirect from www and a public auth-url', async () => {
        const annotations = { 'from-to-www-redirect': 'true', 'auth-url': 'https://example.com/auth' };
        await serve(nginxIngress('shop/old', 'a', annotations));
        await expectLikeOperator(['backend', 'backend'], nginxIngress('shop/old', 'b', annotations));
      });

      it('for files with its own Namespace, if they set no new label or grant', async () => {
        await serve(namespace('shop', 'shop.test', { team: 'shop' }));
        await expectLikeOperator([], k8s.manifest('Namespace', 'shop'));
        await expectLikeOperator([], namespace('shop', 'shop.test', { team: 'shop' }));
        await expectInconclusive(/^Namespace shop: /, namespace('shop', 'shop.test', { team: 'blog' }));
      });

      it('with a kind of another implementation that the user may not list, unless the namespace has such a policy', async () => {
        const installed = ['authorizationpolicies.security.istio.io', 'backendconfigs.cloud.google.com'];
        const unlisted = async (owner: string) => {
          const spec = { targetRefs: [k8s.routeRef('other')] };
          await serve(k8s.manifest('AuthorizationPolicy security.istio.io/v1', `${owner}/staff`, spec));
          const { inconclusive } = await diffAsTeam(gateway, 'shop', {
            live,
            files: [route('shop/web', 'b')],
            installed,
          });
          return inconclusive.map(({ subject }) => subject);
        };
        expect(await unlisted('blog')).to.deep.equal([]);
        expect(await unlisted('shop')).to.deep.equal([installed[0]]);
      });

      it("for its own listener below another namespace's younger wildcard listener", async () => {
        const parent = { kind: 'ListenerSet', name: 'set' };
        await serve(
          ...[...listenerSet('shop', 'shop.test'), route('shop/web', 'a', { parent })].map(since(2020)),
          ...listenerSet('blog', '*.test').map(since(2021)),
        );
        await expectLikeOperator(['backend'], route('shop/cart', 'b', { parent, path: '/cart' }));
      });

      it('for its own Gateway', async () => {
        const own = k8s.gateway('shop/own', [{ name: 'http', protocol: 'HTTP', port: gateway.ports.http }]);
        const parent = { name: 'own' };
        await serve(own, route('shop/web', 'a', { parent }));
        await expectLikeOperator(['backend'], own, route('shop/web', 'b', { parent }));
      });

      it('for its own ListenerSet, with grants and a selector', async () => {
        const parent = { kind: 'ListenerSet', name: 'set' };
        const selected = {
          namespaces: { from: 'Selector', selector: { matchLabels: { access: 'shared' } } },
        };
        await serve(
          ...classWith({ hostname_grants: 'block' }),
          edge('infra/edge', {}, { allowedListeners: selected }),
          namespace('shop', `shop.test, :${gateway.ports.https}`, { access: 'shared' }),
          ...listenerSet('shop', 'shop.test'),
          route('shop/web', 'a', { parent }),
        );
        await expectLikeOperator(
          ['backend'],
          ...listenerSet('shop', 'shop.test'),
          route('shop/web', 'b', { parent }),
        );
      });

      it("for another team's ListenerSet, whose Gateway stays unnamed", async () => {
        const parent = { kind: 'ListenerSet', namespace: 'blog', name: 'set' };
        await serve(
          ...listenerSet('blog', 'shop.test', { allowedRoutes: ALL }),
          route('shop/web', 'a', { parent }),
        );
        const { response } = await expectLikeOperator(['backend'], route('shop/web', 'b', { parent }));
        expect(response).not.to.match(/infra|edge/);
      });
    });

    describe('says what it could not compare, and fails', () => {
      it('for a new host, alike whether another namespace has it or not', async () => {
        await serve();
        const responses = [];
        for (const host of ['blog.test', 'free.test'])
          responses.push(
            (await expectInconclusive(/^\w+\.test:\d+: .* not alone/, route('shop/new', 'a', { host })))
              .response,
          );
        expect(responses[0]).to.equal(responses[1]);
      });

      it('for a host that it shares with the routes of another namespace', async () => {
        await serve(route('blog/pages', 'pages', { path: '/blog' }));
        await expectInconclusive(/^shop\.test:.* not alone/, route('shop/web', 'a'));
      });

      it('for a host of which another namespace is granted a path', async () => {
        await serve(
          ...classWith({ hostname_grants: 'block' }),
          namespace('shop', 'shop.test'),
          namespace('blog', 'shop.test/blog'),
        );
        await expectInconclusive(/^shop\.test:.* not alone/, route('shop/new', 'b', { path: '/blog' }));
      });

      it('for a host of which another namespace is granted a path, in detect mode', async () => {
        await serve(
          ...classWith({ hostname_grants: 'detect' }),
          namespace('shop', 'shop.test'),
          namespace('blog', 'shop.test/blog'),
        );
        await expectInconclusive(/^shop\.test:.* not alone/, route('shop/new', 'b', { path: '/blog' }));
      });

      it("for a host below another namespace's wildcard, which can refuse a new route", async () => {
        await serve(since(2020)(route('shop/web', 'a')), route('blog/pages', 'pages', { host: '*.test' }));
        await expectInconclusive(/^shop\.test:.* not alone/, route('shop/new', 'b', { path: '/new' }));
      });

      it('for a host whose requests go to a more specific listener that does not admit the namespace', async () => {
        const listener = { protocol: 'HTTP', port: gateway.ports.http };
        await serve(
          k8s.gateway('infra/edge', [
            { ...listener, name: 'http', allowedRoutes: ALL },
            { ...listener, name: 'staff', hostname: '*.test' },
          ]),
        );
        await expectInconclusive(/^shop\.test:.* not alone/, route('shop/new', 'b', { path: '/new' }));
      });

      it('for the settings in the ConfigMap of ingress-nginx, without showing them', async () => {
        await serve(
          k8s.configMap('infra/nginx', { 'whitelist-source-range': '192.0.2.0/24' }),
          nginxIngress('shop/old', 'a'),
        );
        const { response } = await expectInconclusive(
          /^IngressClass nginx: it has policies/,
          nginxIngress('shop/old', 'b'),
        );
        expect(response).not.to.match(/whitelist|192\.0/);
      });

      it('for objects that others use without a ReferenceGrant', async () => {
        const nginx = (data: object) => k8s.configMap('infra/nginx', data);
        const open = nginx({ 'allow-cross-namespace-resources': 'true' });
        const borrowing = nginxIngress('blog/old', 'pages', {
          'auth-type': 'basic',
          'auth-secret': 'shop/users',
        });
        for (const objects of [
          [open, borrowing],
          [open, nginxIngress('blog/old', 'pages', { 'auth-url': 'http://a.shop.svc/auth' })],
          [nginx({ 'global-auth-url': 'http://a.shop/auth' })],
          [nginx({ 'add-headers': 'shop/headers' })],
          [k8s.configMap('infra/tcp', { 9000: 'shop/a:81' })],
        ]) {
          await serve(...objects);
          await expectInconclusive(/^namespace shop: .* uses its objects/, k8s.service('shop/b'));
        }
        for (const unused of [open, borrowing]) {
          await serve(unused);
          await expectLikeOperator([], k8s.serviceAt('shop/b', 1));
        }
      });

      it('for a ConfigMap that may belong to another Ingress controller', async () => {
        await serve();
        await expectInconclusive(
          /^ConfigMap shop\/ingress-nginx-controller: /,
          k8s.configMap('shop/ingress-nginx-controller', {}),
        );
      });

      it('for a host that is not granted', async () => {
        await serve(...classWith({ hostname_grants: 'block' }), namespace('shop', 'shop.test'));
        const { findings } = await expectInconclusive(
          /^HTTPRoute shop\/new: .*neither/,
          route('shop/new', 'b', { host: 'new.test' }),
        );
        expect(findings[0]?.message).to.contain('NotGranted');
      });

      it("for a host that it gives up, which another team's wildcard may get", async () => {
        await serve(
          route('blog/pages', 'pages', { host: '*.test' }),
          route('shop/api', 'a', { host: 'api.test' }),
        );
        await expectInconclusive(/^api\.test:.* stops serving/m, route('shop/api', 'a', { path: '/api' }));
      });

      it('for a default Gateway, without naming it', async () => {
        const defaulted = k8s.manifest('HTTPRoute', 'shop/web', {
          useDefaultGateways: 'All',
          hostnames: ['shop.test'],
          rules: [k8s.ruleTo('a')],
        });
        await serve(edge('infra/edge', ALL, { defaultScope: 'All' }), defaulted);
        const { response } = await expectInconclusive(
          /default Gateways.*\na host of namespace shop: .* not alone/,
          k8s.service('shop/a'),
        );
        expect(response).not.to.match(/infra|edge/);
      });

      it('for a policy on the shared Gateway, without naming it', async () => {
        await serve(
          k8s.trafficPolicy('infra/everyone', { group: GROUP, kind: 'Gateway', name: 'edge' }, ACL),
        );
        const { response } = await expectInconclusive(
          /^Gateway infra\/edge: it has policies/,
          route('shop/web', 'a'),
        );
        expect(response).not.to.match(/everyone|192\.0/);
      });

      it('for an access control of the class, without naming it', async () => {
        await serve(...classWith({ ip_acl_name: 'office' }));
        const { response } = await expectInconclusive(
          /^GatewayClass trickster: it has policies/,
          route('shop/web', 'a'),
        );
        expect(response).not.to.contain('office');
      });

      it('alike for a missing Gateway and one that does not admit the namespace', async () => {
        const parent = { namespace: 'infra', name: 'closed' };
        const files = [route('shop/new', 'a', { parent })];
        await serve();
        const missing = await expectInconclusive(/^Gateway infra\/closed: it does not exist/, ...files);
        await serve(edge('infra/closed', {}, { allowedListeners: undefined }));
        expect(await diff(...files)).to.deep.equal(missing);
      });

      it('for objects that are served on neither side', async () => {
        await serve();
        await expectInconclusive(/^Ingress shop\/old: .*neither/, ingress('a', 'other'));
        await expectInconclusive(
          /TricksterTrafficPolicy shop\/guard: .*neither/,
          k8s.trafficPolicy('shop/guard', 'wbe', ACL),
        );
      });

      it('for objects of other namespaces and of the cluster, which change no finding', async () => {
        await serve();
        const note = /^HTTPRoute blog\/x: only the objects inside namespace shop.*\nNamespace shop: /;
        const { findings } = await expectInconclusive(
          note,
          route('blog/x', 'pages', { path: '/x' }),
          namespace('shop', '*'),
        );
        expect(findings).to.deep.equal([]);
      });

      it('for a backend or a URL in another namespace', async () => {
        await serve();
        const rules = [{ backendRefs: [{ namespace: 'blog', name: 'pages', port: 80 }] }];
        const borrowing = k8s.httpRoute('shop/web', EDGE, rules, { hostnames: ['shop.test'] });
        const { findings } = await expectInconclusive(
          /^HTTPRoute shop\/web: it refers to namespace blog/,
          borrowing,
        );
        expect(findings.map(({ kind }) => kind)).to.deep.equal(['backend']);
        const login = k8s.trafficPolicy('shop/login', 'web', {
          authentication: {
            jwt: {
              issuer: 'https://login.shop.test',
              audiences: ['shop'],
              keys: { url: 'https://pages.blog/keys' },
            },
          },
        });
        await expectInconclusive(/^TricksterTrafficPolicy shop\/login: it refers to namespace blog/, login);
      });

      it('for a Service that other namespaces may use', async () => {
        const from = [{ group: GROUP, kind: 'HTTPRoute', namespace: 'blog' }];
        await serve(
          k8s.manifest('ReferenceGrant', 'shop/open', { from, to: [{ group: '', kind: 'Service' }] }),
        );
        await expectInconclusive(
          /^ReferenceGrant shop\/open: it admits other/,
          k8s.service('shop/b', [{ port: 81 }]),
        );
      });

      it('for a Secret in a namespace whose Secrets the gateway does not read', async () => {
        await serve();
        const files = listenerSet('docs', 'docs.test');
        const { inconclusive } = await diffAsTeam(gateway, 'docs', { live, files });
        expect(inconclusive.map(({ reason }) => reason).join()).to.contain(
          'Secret docs/tls, which the gateway does not read',
        );
      });

      it('for the certificate of a listener without routes', async () => {
        await serve(...listenerSet('shop', 'blog.test'));
        await expectLikeOperator([], k8s.tlsSecret('shop/tls', certificate));
        await expectInconclusive(
          /^blog\.test:\d+: its certificate changes/,
          k8s.tlsSecret('shop/tls', selfSigned(['blog.test'])),
        );
      });

      it('for a change of the namespaces that may solve ACME challenges', async () => {
        const plain = route('shop/web', 'a');
        const annotations = { 'trickstercache.org/acme-solver-namespaces': 'blog' };
        const trusting = { ...plain, metadata: { ...plain.metadata, annotations } };
        await serve(trusting);
        await expectLikeOperator([], trusting);
        await expectInconclusive(/^HTTPRoute shop\/web: it changes \S+acme-solver-namespaces/, plain);
      });

      it('for a new listener', async () => {
        await serve();
        await expectInconclusive(
          /^ListenerSet shop\/set: .*may conflict/m,
          ...listenerSet('shop', 'blog.test'),
        );
      });

      it('for a route that moves to another Gateway', async () => {
        const parent = { namespace: 'infra', name: 'public' };
        await serve(edge('infra/public'), route('shop/home', 'a', { parent, path: '/home' }));
        await expectInconclusive(
          /^HTTPRoute shop\/web: it attaches to another Gateway/m,
          route('shop/web', 'a', { parent }),
        );
      });
    });
  };
}

describe('kubectl trickster diff -n in the namespace of the default certificate', function () {
  this.timeout(60_000);
  let gateway: TestGateway | undefined;
  after(() => gateway?.stop());

  it('is inconclusive, because other namespaces use that Secret', async () => {
    const secret = (name: string) => k8s.tlsSecret('shop/tls', selfSigned([name]));
    let live: readonly object[] = [];
    gateway = await startGateway({
      objects: ({ http }) =>
        (live = [
          k8s.gatewayClass(),
          k8s.addressPool(),
          k8s.gateway('infra/edge', [{ name: 'http', protocol: 'HTTP', port: http, allowedRoutes: ALL }]),
          route('shop/web', 'a'),
          k8s.serviceAt('shop/a', 1),
          secret('*.test'),
        ]),
      config: { tls: { default_certificate: 'shop/tls' } },
    });
    const { inconclusive } = await diffAsTeam(gateway, 'shop', { live, files: [secret('other.example')] });
    expect(inconclusive.map(({ reason }) => reason).join()).to.contain('uses its objects');
  });
});
