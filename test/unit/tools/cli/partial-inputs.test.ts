import { expect } from 'chai';

import { diffCommand, type DiffOptions } from '../../../../src/tools/cli/diff-command.js';
import { explainFiles } from '../../../../src/tools/cli/explain-files.js';
import { migrateCommand, type MigrateOutput } from '../../../../src/tools/cli/migrate-command.js';
import { type Report, validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const listener = (namespaces: object): object => ({
  name: 'http',
  port: 80,
  protocol: 'HTTP',
  allowedRoutes: { namespaces },
});
const EDGE = { name: 'edge', namespace: 'infra' };
const PLATFORM = [k8s.gatewayClass(), k8s.gateway('infra/edge', [listener({ from: 'All' })])];
const SELECTING = [
  k8s.gatewayClass(),
  k8s.gateway('infra/edge', [listener({ from: 'Selector', selector: { matchLabels: { team: 'yes' } } })]),
];
const SERVICE = k8s.service('shop/web');
const OFFICE = { ipACL: { allow: ['10.0.0.0/8'] } };
const POLICY = k8s.trafficPolicy('shop/office', 'web', OFFICE);
const route = (parent: object = EDGE, id = 'shop/web', backend = 'web'): k8s.Manifest =>
  k8s.httpRoute(id, parent, [k8s.ruleTo(backend)], { hostnames: ['shop.test'] });

describe('commands with a part of a cluster', () => {
  let directory: TemporaryDirectory;
  beforeEach(() => (directory = new TemporaryDirectory()));
  afterEach(() => {
    directory.remove();
  });

  function file(name: string, objects: readonly object[]): string {
    directory.write(name, k8s.jsonOf(objects));
    return `${directory.path}/${name}`;
  }

  function diff(
    common: readonly object[],
    before: readonly object[],
    after: readonly object[],
    options: DiffOptions = {},
  ): Report {
    return diffCommand(file('old.yaml', before), file('new.yaml', after), {
      common: [file('common.yaml', common)],
      failOn: ['unprotected', 'shared', 'unreachable'],
      ...options,
    });
  }

  function expectFailure({ text, exitCode }: Report, message: string): void {
    expect(text).to.contain(message);
    expect(exitCode).to.equal(1);
  }

  describe('diff', () => {
    it('is inconclusive if the labels of a missing Namespace decide', () => {
      const report = diff([...SELECTING, SERVICE, route()], [POLICY], []);
      expectFailure(report, 'TricksterTrafficPolicy shop/office: Namespace shop is not in these files');
    });

    it('is inconclusive if the target of a changed policy is missing', () => {
      expectFailure(diff(PLATFORM, [POLICY], []), 'served neither before nor after the change');
    });

    it("is inconclusive if a Gateway's policy changes, and the inputs have none of its routes", () => {
      const policy = k8s.trafficPolicy('infra/office', { kind: 'Gateway', name: 'edge' }, OFFICE);
      expectFailure(diff(PLATFORM, [policy], []), 'INCONCLUSIVE  http://*');
      expectFailure(diff([...PLATFORM, SERVICE, route()], [policy], []), 'UNPROTECTED');
    });

    describe('with a Gateway whose only route is the redirect to HTTPS', () => {
      const https = { ...listener({ from: 'All' }), name: 'https', port: 443, protocol: 'HTTPS' };
      const edge = (certificate: string): k8s.Manifest =>
        k8s.gateway('infra/edge', [
          listener({ from: 'All' }),
          { ...https, tls: { certificateRefs: [{ name: certificate }] } },
        ]);
      const redirect = k8s.httpRoute('infra/redirect', { name: 'edge', sectionName: 'http' }, [
        { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] },
      ]);
      const common = [k8s.gatewayClass(), redirect];
      const policy = (target: object): k8s.Manifest =>
        k8s.manifest('TricksterTrafficPolicy', 'infra/office', { ...target, ...OFFICE });
      const whole = policy({ targetRefs: [{ kind: 'Gateway', name: 'edge' }] });
      const IDLE = 'the inputs have no route for this listener';

      it('is inconclusive if a listener changes', () => {
        expectFailure(diff(common, [edge('wild')], [edge('wlid')]), IDLE);
      });

      it('is inconclusive if a policy is deleted, however it names its target', () => {
        for (const deleted of [
          whole,
          policy({ targetRefs: [{ kind: 'Gateway', name: 'edge', sectionName: 'https' }] }),
          policy({ targetSelectors: [{ kind: 'Gateway' }] }),
        ])
          expectFailure(diff([...common, edge('wild')], [deleted], []), IDLE);
      });

      it('is inconclusive if a policy leaves the listener without routes, and not if one is added', () => {
        const platform = [...common, edge('wild')];
        const ofHttp = policy({ targetRefs: [{ kind: 'Gateway', name: 'edge', sectionName: 'http' }] });
        expectFailure(diff(platform, [whole], [ofHttp]), IDLE);
        expect(diff(platform, [ofHttp], [whole]).exitCode).to.equal(0);
      });

      it('is inconclusive if a listener of any protocol admits fewer namespaces', () => {
        const selector = { matchExpressions: [{ key: 'team', operator: 'In', values: ['a'] }] };
        for (const protocol of ['HTTP', 'TLS', 'TCP', 'UDP'])
          for (const namespaces of [{ from: 'All' }, { from: 'Selector', selector }]) {
            const [wide, narrow] = [namespaces, { from: 'Same' }].map((admitted) =>
              k8s.gateway('infra/edge', [
                {
                  ...listener(admitted),
                  protocol,
                  ...(protocol === 'TLS' && { tls: { mode: 'Passthrough' } }),
                },
              ]),
            );
            expectFailure(diff([k8s.gatewayClass()], [wide!], [narrow!]), IDLE);
            expect(diff([k8s.gatewayClass()], [wide!], [wide!]).exitCode, protocol).to.equal(0);
          }
      });

      it('is inconclusive if a policy is deleted, whatever the listener admits and beside another Gateway', () => {
        const byName = {
          from: 'Selector',
          selector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } },
        };
        const other = k8s.gateway('infra/a', [listener({ from: 'All' })]);
        for (const allowedRoutes of [
          { namespaces: { from: 'All' } },
          { namespaces: byName },
          { kinds: [{ kind: 'GRPCRoute' }] },
        ]) {
          const gateway = k8s.gateway('infra/edge', [{ ...listener({}), allowedRoutes }]);
          expectFailure(diff([k8s.gatewayClass(), other, gateway], [whole], []), IDLE);
        }
      });

      it('is inconclusive if a new listener takes a host from a protected one', () => {
        const wide = listener({ from: 'Same' });
        const specific = { ...listener({ from: 'All' }), name: 'shop', hostname: 'shop.test' };
        const [before, after] = [[wide], [wide, specific]].map((all) => [k8s.gateway('infra/edge', all)]);
        const ofWide = policy({ targetRefs: [{ kind: 'Gateway', name: 'edge', sectionName: 'http' }] });
        expectFailure(diff([k8s.gatewayClass(), ofWide], before!, after!), 'http://shop.test');
        expect(diff([k8s.gatewayClass(), whole], before!, after!).exitCode).to.equal(0);
      });

      it('is inconclusive if the validation of client certificates is removed, and its CA is missing', () => {
        const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
        const open = edge('wild');
        const closed = {
          ...open,
          spec: { ...(open['spec'] as object), tls: { frontend: { default: { validation } } } },
        };
        expectFailure(
          diff([...common, SERVICE, route()], [closed], [open]),
          'Gateway infra/edge: it cannot use',
        );
      });

      it('passes a new Gateway with its policy', () => {
        const { text } = diff([k8s.gatewayClass()], [], [edge('wild'), whole]);
        expect(text).not.to.contain('INCONCLUSIVE');
      });
    });

    it('is inconclusive if the ReferenceGrant of an unserved route is deleted', () => {
      const rules = [{ backendRefs: [{ name: 'web', namespace: 'data', port: 80 }] }];
      const grant = k8s.manifest('ReferenceGrant', 'data/shop', {
        from: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', namespace: 'shop' }],
        to: [{ group: '', kind: 'Service' }],
      });
      const common = [...PLATFORM, k8s.httpRoute('shop/web', 'gone', rules)];
      expectFailure(diff(common, [grant], []), 'the change of ReferenceGrant data/shop');
    });

    it('passes the deletion of a stale policy in a standalone directory', () => {
      expect(diff([...PLATFORM, k8s.addressPool()], [POLICY], [], { standalone: true }).exitCode).to.equal(0);
    });

    it('is inconclusive if a login is removed whose Secret is missing', () => {
      const login = { authentication: { basic: { usersFrom: { name: 'users' } } } };
      const [closed, open] = [login, { compression: {} }].map((spec) =>
        k8s.trafficPolicy('shop/login', 'web', spec),
      );
      expectFailure(
        diff([...PLATFORM, SERVICE, route()], [closed!], [open!]),
        'cannot use Secret shop/users',
      );

      const ingress = (annotations: object): object => ({
        ...k8s.ingress('shop/web', {
          rules: [k8s.ingressRule('shop.test', 'web')],
          ingressClassName: 'nginx',
        }),
        metadata: { namespace: 'shop', name: 'web', annotations },
      });
      const basic = {
        'nginx.ingress.kubernetes.io/auth-type': 'basic',
        'nginx.ingress.kubernetes.io/auth-secret': 'users',
      };
      const guarded = ingress(basic);
      const options = { addMissingResources: true };
      expectFailure(diff([SERVICE], [guarded], [ingress({})], options), 'cannot use Secret shop/users');
      expect(diff([SERVICE], [guarded], [guarded], options).exitCode).to.equal(0);
      const other = (host: string): object =>
        k8s.ingress('shop/other', {
          rules: [k8s.ingressRule(host, 'web', '/admin')],
          ingressClassName: 'nginx',
        });
      expectFailure(
        diff([SERVICE, guarded], [], [other('shop.test')], options),
        'cannot use Secret shop/users',
      );
      expect(diff([SERVICE, guarded], [], [other('blog.test')], options).exitCode).to.equal(0);
      const alsoClosed = {
        ...other('shop.test'),
        metadata: { namespace: 'shop', name: 'other', annotations: basic },
      };
      expectFailure(diff([SERVICE, guarded], [], [alsoClosed], options), 'cannot use Secret shop/users');
      const calling = ingress({
        'nginx.ingress.kubernetes.io/auth-url': 'http://auth.shop.svc.cluster.local/',
      });
      expectFailure(diff([SERVICE], [calling], [ingress({})], options), 'cannot use Service shop/auth');
    });

    describe('beside an Ingress whose login Secret is missing', () => {
      const annotations = k8s.nginxAnnotations({ 'auth-type': 'basic', 'auth-secret': 'users' });
      const closed = (rule: object): object => k8s.ingress('shop/web', { rules: [rule] }, { annotations });
      const SHOP = k8s.ingressRule('shop.test', 'web');
      const streams = (protocol: string, fields: object = {}): object =>
        k8s.gateway('shop/streams', [{ name: 'stream', port: 8443, protocol, ...fields }]);
      const streamRoute = (kind: string, fields: object = {}): object =>
        k8s.manifest(kind, 'shop/stream', {
          parentRefs: [{ name: 'streams' }],
          rules: [k8s.ruleTo('web')],
          ...fields,
        });
      const adding = (added: object, unchanged: readonly object[]): Report =>
        diff([k8s.gatewayClass(), k8s.ingressClass(), SERVICE, ...unchanged], [], [added], {
          config: file('config.yaml', [
            { kubernetes: { ingress: { controllers: ['k8s.io/ingress-nginx'] } } },
          ]),
        });

      it('is inconclusive if an unchanged Ingress joins the host through its class', () => {
        const other = k8s.ingress('shop/other', {
          rules: [k8s.ingressRule('shop.test', 'web', '/admin')],
          ingressClassName: 'second',
        });
        expectFailure(
          adding(k8s.ingressClass('second'), [closed(SHOP), other]),
          'cannot use Secret shop/users',
        );
      });

      it('is inconclusive if a TLSRoute joins the host, and not if it has another', () => {
        const unchanged = [closed(SHOP), streams('TLS', { tls: { mode: 'Passthrough' } })];
        const routeOn = (host: string): object => streamRoute('TLSRoute', { hostnames: [host] });
        expectFailure(adding(routeOn('shop.test'), unchanged), 'cannot use Secret shop/users');
        expect(adding(routeOn('blog.test'), unchanged).exitCode).to.equal(0);
      });

      it('passes a new TCPRoute, even if the Ingress has no host', () => {
        const unchanged = [closed({ ...SHOP, host: undefined }), streams('TCP')];
        const { text, exitCode } = adding(streamRoute('TCPRoute'), unchanged);
        expect(text).to.contain('TCPRoute shop/stream');
        expect(exitCode).to.equal(0);
      });
    });

    it('is inconclusive if a served route gains a parent that is missing', () => {
      const both = k8s.httpRoute('shop/web', EDGE, [k8s.ruleTo('web')], {
        hostnames: ['shop.test'],
        parentRefs: [EDGE, { name: 'public' }],
      });
      expectFailure(diff([...PLATFORM, SERVICE], [route()], [both]), 'Gateway shop/public is served neither');
    });

    it('is inconclusive if the backend of an unserved route is deleted', () => {
      expectFailure(
        diff([...PLATFORM, route({ name: 'gone' })], [SERVICE], []),
        'the change of Service shop/web',
      );
    });

    it('is inconclusive if a route is deleted whose Service is missing', () => {
      expectFailure(diff(PLATFORM, [route()], []), 'its backend is not in the inputs');
    });

    it('passes an unchanged object that is not served', () => {
      const stale = [
        route({ name: 'gone' }, 'shop/old', 'old'),
        k8s.trafficPolicy('shop/old', 'older', OFFICE),
      ];
      const { text, exitCode } = diff([...PLATFORM, SERVICE, route()], stale, [...stale, POLICY]);
      expect(text).to.contain('1 change: 1 protected');
      expect(exitCode).to.equal(0);
    });

    it('passes the routes of another controller, if the inputs have its class', () => {
      const istio = k8s.gatewayClass('istio', { controllerName: 'istio.io/gateway-controller' });
      const common = [...PLATFORM, k8s.gateway('shop/mesh', [listener({})], { gatewayClassName: 'istio' })];
      const tls = k8s.manifest('BackendTLSPolicy', 'shop/tls', {
        targetRefs: [{ group: '', kind: 'Service', name: 'web' }],
        validation: { hostname: 'web.test', wellKnownCACertificates: 'System' },
      });
      const added = [
        SERVICE,
        tls,
        route({ name: 'mesh' }),
        route({ group: '', kind: 'Service', name: 'web' }, 'shop/inner'),
      ];
      expect(diff([...common, istio], [], added)).to.include({
        text: 'No change in behavior.\n',
        exitCode: 0,
      });
      expectFailure(diff(common, [], added), 'INCONCLUSIVE  HTTPRoute shop/web');
    });

    it("needs the configuration file to tell that an IngressClass is another controller's", () => {
      const common = [...PLATFORM, SERVICE, k8s.ingressClass()];
      const ingress = k8s.ingress('shop/web', { rules: [k8s.ingressRule('shop.test', 'web')] });
      expectFailure(diff(common, [ingress], []), 'INCONCLUSIVE  Ingress shop/web');
      expect(diff(common, [ingress], [], { config: file('config.yaml', [{}]) }).exitCode).to.equal(0);
    });

    it('does not generate an object that the change deletes', () => {
      expectFailure(
        diff([...PLATFORM, route()], [SERVICE], [], { addMissingResources: true }),
        'UNREACHABLE',
      );
    });

    it('is inconclusive if a route moves to a generated Gateway', () => {
      const report = diff([], [route()], [route({ name: 'public' })], { addMissingResources: true });
      expectFailure(report, 'it attaches to another Gateway');
    });
  });

  describe('without the Secret of a listener', () => {
    const site = (name: string, secret = 'tls'): readonly object[] => [
      k8s.gateway(`${name}/own`, [
        {
          name: 'https',
          port: 443,
          protocol: 'HTTPS',
          hostname: `${name}.test`,
          tls: { certificateRefs: [{ name: secret }] },
        },
      ]),
      k8s.service(`${name}/web`),
      k8s.httpRoute(`${name}/web`, 'own', [k8s.ruleTo('web')]),
    ];

    it('diff passes a new site, but not a certificate that a site may lose', () => {
      expect(diff(PLATFORM, site('shop'), [...site('shop'), ...site('blog')]).exitCode).to.equal(0);
      expectFailure(diff(PLATFORM, site('shop'), site('shop', 'tsl')), 'UNREACHABLE');
    });

    it('explain finds the rule, and warns about the Secret', async () => {
      const { text, problems } = await explainFiles(
        ['https://shop.test/'],
        [file('a.yaml', [...PLATFORM, ...site('shop')])],
        {},
      );
      expect(text).to.contain('matches rule 0 of HTTPRoute shop/web');
      expect(problems.join('\n')).to.contain('Secret shop/tls is not in these files');
    });
  });

  it('explain leads with the Gateway that serves the URL', async () => {
    const gateways = ['a', 'b'].map((name) =>
      k8s.gateway(`shop/${name}`, [listener({})], { gatewayClassName: 'trickster-dedicated' }),
    );
    for (const name of ['a', 'b']) {
      const objects = [...gateways, SERVICE, route({ name })];
      const { text } = await explainFiles(['http://shop.test/'], [file('a.yaml', objects)], {
        addMissingResources: true,
      });
      expect(text.split('---\n').map((one) => one.includes('matches rule 0'))).to.deep.equal([true, false]);
    }
  });

  it('validate only warns about a route whose Namespace may have the label', () => {
    const objects = [...SELECTING, SERVICE, route()];
    const { text, exitCode } = validateCommand([file('a.yaml', objects)]);
    expect(text).to.contain('its labels are unknown');
    expect(exitCode).to.equal(0);
    expectFailure(
      validateCommand([file('a.yaml', [...objects, k8s.manifest('Namespace', 'shop')])]),
      'NotAllowedByListeners',
    );
  });

  describe('migrate', () => {
    const guard = (
      id: string,
      targets: object = { targetRefs: [k8s.routeRef('web')] },
      spec: object = { authorization: { defaultAction: 'Deny' } },
    ): object => k8s.manifest('SecurityPolicy gateway.envoyproxy.io/v1alpha1', id, { ...targets, ...spec });
    const migrate = (objects: readonly object[]): Promise<MigrateOutput> => {
      const envoy = k8s.gatewayClass('trickster', {
        controllerName: 'gateway.envoyproxy.io/gatewayclass-controller',
      });
      const source = file('a.yaml', [envoy, ...PLATFORM.slice(1), ...objects]);
      return migrateCommand([source], {
        gateways: true,
        gatewayClass: 'new',
        gatewayNamespace: 'infra',
        output: 'yaml',
      });
    };

    for (const [title, objects] of Object.entries({
      'a policy': [route(), guard('guard')],
      'a policy with a selector': [route(), guard('guard', { targetSelectors: [{ kind: 'HTTPRoute' }] })],
      "a policy of this gateway's own": [route(), k8s.trafficPolicy('office', 'web', OFFICE)],
      'the target of a policy': [route(EDGE, 'web'), guard('shop/guard')],
    }))
      it(`prints nothing if ${title} may be in another namespace`, async () => {
        const { text, report, exitCode } = await migrate(objects);
        expect({ text, exitCode }).to.deep.equal({ text: '', exitCode: 1 });
        expect(report).to.contain('kubectl kustomize');
      });

    for (const [title, objects] of Object.entries({
      'neither a policy nor its target has a namespace': [route(EDGE, 'web'), guard('guard')],
      'a policy states another namespace than the route': [route(), guard('default/guard')],
      'the policy without a namespace restricts nothing': [route(), guard('cors', undefined, { cors: {} })],
    }))
      it(`converts if ${title}`, async () => {
        const { text, exitCode } = await migrate(objects);
        expect(text).to.contain('kind: HTTPRoute');
        expect(exitCode).to.equal(0);
      });
  });
});
