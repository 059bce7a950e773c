/** `kubectl trickster diff -n`, against a real gateway that also serves the platform and another team. */
import { expect } from 'chai';

import { loadOptions } from '../../../src/options/parse-options.js';
import { diffClusters, readObjects } from '../../../src/tools/cli/diff-command.js';
import { overlay } from '../../../src/tools/diff/apply-objects.js';
import type { Diff } from '../../../src/tools/diff/finding.js';
import { selfSigned } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { diffAsTeam, type TeamDiff } from '../../support/namespace-diff.js';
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

describe('kubectl trickster diff -n', function () {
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
          secret_namespaces: ['shop', 'blog'],
          ingress: { http_port: httpPort, https_port: httpsPort },
        },
      },
    });
  });

  after(() => gateway.stop());

  /** Later objects replace earlier ones with the same name. */
  async function serve(...more: readonly k8s.Manifest[]): Promise<void> {
    const all = [
      k8s.gatewayClass(),
      k8s.addressPool('loopback', ['127.0.0.1', '127.0.0.2']),
      k8s.ingressClass('web', 'trickstercache.org/gateway-controller'),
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
    const read = (objects: readonly object[]) => readObjects(['-'], Buffer.from(k8s.yamlOf(objects)));
    const { config } = gateway.files;
    const sides = [read(live), overlay(read(live), read(files))] as const;
    const { text } = diffClusters(sides, loadOptions(config).options, { config, output: 'json' });
    const team = await diff(...files);
    expect(team.inconclusive).to.deep.equal([]);
    expect(team.findings).to.deep.equal((JSON.parse(text) as Diff).findings);
    expect(team.findings.map(({ kind }) => kind)).to.deep.equal(kinds);
    return team;
  }

  async function expectInconclusive(note: RegExp, ...files: readonly object[]): Promise<TeamDiff> {
    const team = await diff(...files);
    expect(team.inconclusive.map(({ subject, reason }) => `${subject}: ${reason}`).join('\n')).to.match(note);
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
      const { response } = await expectLikeOperator(['backend'], route('shop/web', 'b', { host: '*.test' }));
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

    it('for its own Gateway', async () => {
      const own = k8s.gateway('shop/own', [{ name: 'http', protocol: 'HTTP', port: gateway.ports.http }]);
      const parent = { name: 'own' };
      await serve(own, route('shop/web', 'a', { parent }));
      await expectLikeOperator(['backend'], own, route('shop/web', 'b', { parent }));
    });

    it('for its own ListenerSet, with grants and a selector', async () => {
      const parent = { kind: 'ListenerSet', name: 'set' };
      const selected = { namespaces: { from: 'Selector', selector: { matchLabels: { access: 'shared' } } } };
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
          (
            await expectInconclusive(
              /^\w+\.test:\d+ at Gateway infra\/edge.* not alone/,
              route('shop/new', 'a', { host }),
            )
          ).response,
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
      await expectInconclusive(/^api\.test:.* stops serving/, route('shop/api', 'a', { path: '/api' }));
    });

    it('for a default Gateway, without naming it', async () => {
      const defaulted = k8s.manifest('HTTPRoute', 'shop/web', {
        useDefaultGateways: 'All',
        hostnames: ['shop.test'],
        rules: [k8s.ruleTo('a')],
      });
      await serve(edge('infra/edge', ALL, { defaultScope: 'All' }), defaulted);
      const { response } = await expectInconclusive(
        /default Gateways.*\n.*also served at listeners/,
        k8s.service('shop/a'),
      );
      expect(response).not.to.match(/infra|edge/);
    });

    it('for a policy on the shared Gateway, without naming it', async () => {
      await serve(k8s.trafficPolicy('infra/everyone', { group: GROUP, kind: 'Gateway', name: 'edge' }, ACL));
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
      const note = /^HTTPRoute blog\/x: it is not in namespace shop.*\nNamespace shop: /;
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

    it('for a new listener', async () => {
      await serve();
      await expectInconclusive(/^ListenerSet shop\/set: .*may conflict/, ...listenerSet('shop', 'blog.test'));
    });

    it('for a route that moves to another Gateway', async () => {
      const parent = { namespace: 'infra', name: 'public' };
      await serve(edge('infra/public'), route('shop/home', 'a', { parent, path: '/home' }));
      await expectInconclusive(
        /^HTTPRoute shop\/web: it gets another parent/m,
        route('shop/web', 'a', { parent }),
      );
    });
  });
});
