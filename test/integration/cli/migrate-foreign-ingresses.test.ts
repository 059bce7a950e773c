import { expect } from 'chai';

import { type Fields, migrate } from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';

const OFFICE = k8s.manifest('Middleware traefik.io/v1alpha1', 'shop/office', {
  ipAllowList: { sourceRange: ['192.0.2.0/24'] },
});

describe('the converted Ingresses of other controllers', () => {
  const TRAEFIK = 'traefik.ingress.kubernetes.io/';
  const objectsOf = (name: string, annotations: object, service: object = {}): readonly Fields[] => {
    return [
      OFFICE,
      k8s.ingressClass('exotic', 'example.com/exotic'),
      k8s.service('shop/web', [{ port: 80 }], { annotations: service }),
      k8s.dated(
        'Ingress',
        'shop/web',
        { ingressClassName: name, rules: [k8s.ingressRule('shop.test', 'web')] },
        { annotations },
      ),
    ];
  };
  const convert = async (name: string, annotations: object, service?: object) => {
    const run = (flags: object) =>
      migrate(objectsOf(name, annotations, service), undefined, { class: name, ...flags });
    return {
      ...(await run({})),
      check: (await run({ check: true })).text,
      table: (await run({ report: true })).text,
    };
  };

  it('get the policies of their Middlewares, before the routes', async () => {
    const { text, report } = await convert('traefik', {
      [`${TRAEFIK}router.middlewares`]: 'shop-office@kubernetescrd',
    });
    expect(text)
      .to.match(/^apiVersion: trickstercache.org[^]*192\.0\.2\.0\/24[^]*\nkind: HTTPRoute/)
      .and.not.to.include('ExtensionRef');
    expect(report).not.to.match(/not served|--gateways/);
  });

  for (const [name, annotations, service] of [
    ['traefik', { [`${TRAEFIK}router.middlewares`]: 'login@file' }],
    ['traefik', { [`${TRAEFIK}router.entrypoints`]: 'internal' }],
    ['traefik', { [`${TRAEFIK}router.entrypoints`]: 'websecure' }],
    ['traefik', { [`${TRAEFIK}router.future`]: 'a' }],
    ['traefik', {}, { [`${TRAEFIK}service.middlewares`]: 'shop-office@kubernetescrd' }],
    ['nginx', { 'ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24' }],
    ['nginx', { 'edge.example.com/auth-url': 'https://login.test' }],
    ['alb', {}],
    ['haproxy', { 'haproxy.org/allow-list': '192.0.2.0/24' }],
    ['kong', { 'konghq.com/plugins': 'key-auth' }],
    ['nginx', { 'nginx.org/basic-auth-secret': 'users' }],
    ['nginx', { 'nginx.com/jwt-key': 'key', 'nginx.ingress.kubernetes.io/ssl-redirect': 'false' }],
    ['public', { 'ingress.pomerium.io/policy': '[]' }],
    ['edge', { 'haproxy.org/backend-config-snippet': 'http-request deny' }],
    ['api', {}, { 'konghq.com/plugins': 'key-auth' }],
    ['api', {}, { 'example.com/auth': 'sso' }],
    ['bfe', { 'bfe.ingress.kubernetes.io/router.header': 'X-Token: 1' }],
    ['gce', {}, { 'cloud.google.com/backend-config': '{"default":"iap"}' }],
    ['kong', { 'key-auth.plugin.konghq.com': 'keys' }],
    ['haproxy', { 'haproxy-ingress.github.io/allowlist-source-range': '0.0.0.0/0,!192.0.2.0/24' }],
    ['gce-internal', {}],
    ['tailscale', {}],
    ['exotic', { 'example.com/anything': 'a' }],
  ] as const)
    it(`are closed in class ${name} with ${JSON.stringify({ ...annotations, ...service })}`, async () => {
      const { text, check, table } = await convert(name, annotations, service);
      expect(text).to.include('type: ExtensionRef');
      expect(check).to.include('100 %  are not served');
      expect(table).to.include('0 unchanged');
    });

  for (const [name, annotations] of [
    ['kong', { 'example.com/owner': 'shop' }],
    ['public', { 'example.com/owner': 'shop' }],
    ['nginx', { 'nginx.org/websocket-services': 'web' }],
    ['haproxy-internal', {}],
  ] as const)
    it(`are served and reported in class ${name} with ${JSON.stringify(annotations)}`, async () => {
      expect((await convert(name, annotations)).check).to.include('100 %  are served, with');
    });

  const EVERYDAY = {
    'cert-manager.io/cluster-issuer': 'acme',
    'external-dns.alpha.kubernetes.io/access': 'private',
    'meta.helm.sh/release-name': 'shop',
    'link.argocd.argoproj.io/external-link': 'https://shop.test',
    'kustomize.toolkit.fluxcd.io/prune': 'disabled',
    'gethomepage.dev/widget.allowedHosts': 'a',
  };
  const OF_CHART = {
    'nginx.ingress.kubernetes.io/ssl-redirect': 'false',
    'nginx.org/websocket-services': 'web',
    'example.com/owner': 'shop',
  };
  for (const [name, annotations, service] of [
    ['nginx', {}, { 'cloud.google.com/backend-config': '{}', 'konghq.com/plugins': 'key-auth' }],
    ['nginx', { ...OF_CHART, [`${TRAEFIK}router.entrypoints`]: 'websecure' }],
    ['public', {}, { 'metallb.io/allow-shared-ip': 'a' }],
    ['internal', OF_CHART],
  ] as const)
    it(`are unchanged in class ${name} with everyday annotations and ${JSON.stringify({ ...annotations, ...service })}`, async () => {
      const { text, check } = await convert(name, { ...EVERYDAY, ...annotations }, service);
      expect(text).not.to.include('ExtensionRef');
      expect(check).to.include('100 %  behave as before');
    });

  describe('beside a router of Traefik that is not converted', () => {
    const office = { [`${TRAEFIK}router.middlewares`]: 'shop-office@kubernetescrd' };
    const admin = (ingressClassName?: string, annotations: object = office) => {
      const spec = { ingressClassName, rules: [k8s.ingressRule('shop.test', 'web', '/admin')] };
      return k8s.dated('Ingress', 'shop/admin', spec, { annotations });
    };
    const route = (match: string, priority?: number, entryPoints = ['web']) =>
      k8s.dated('IngressRoute traefik.io/v1alpha1', 'shop/admin', {
        entryPoints,
        routes: [{ match, priority, middlewares: [{ name: 'office' }] }],
      });
    const ADMIN = 'Host(`shop.test`) && PathPrefix(`/admin`)';
    const [CLOSED, DIFFERENT, SAME] = ['are not served', 'are served, with', 'behave as before'];

    for (const [title, other, result, annotations = {}] of [
      ['an Ingress without a class', admin(), CLOSED],
      ['another class of Traefik', admin('traefik-internal'), CLOSED],
      ['an Ingress without a restriction', admin(undefined, {}), DIFFERENT],
      ['a class of another controller', admin('exotic'), SAME],
      ['an IngressRoute', route(ADMIN), CLOSED],
      ['an alternative', route('Host(`a.test`) || (Host(`shop.test`) && Path(`/admin`))'), CLOSED],
      ['a negation', route('!(Host(`a.test`)) && PathRegexp(`^/(a|b)`)'), CLOSED],
      ['another host', route('Host(`a.test`) && (PathPrefix(`/a`) || PathPrefix(`/b`))'), SAME],
      ["the dashboard's entry point", route(ADMIN, undefined, ['traefik']), SAME],
      ['a lower priority', route(ADMIN, 1), SAME],
      ['the same restriction', route(ADMIN), DIFFERENT, office],
      [
        'an ignored router',
        route(ADMIN),
        SAME,
        { 'trickstercache.org/ignore-policies': 'IngressRoute/shop/admin' },
      ],
    ] as const)
      it(`${result} with ${title}`, async () => {
        const run = (check: boolean) =>
          migrate([...objectsOf('traefik', annotations), other], undefined, { class: 'traefik', check });
        expect((await run(true)).text)
          .to.include(`100 %  ${result}`)
          .and.to.include('NOT READ');
        expect((await run(false)).text.includes('ExtensionRef')).to.equal(result === CLOSED);
      });
  });

  it("are closed by their Service's annotations if they have no class, also beside an Ingress of nginx", async () => {
    const objects = objectsOf('', {}, { 'cloud.google.com/backend-config': '{"default":"iap"}' }).map(
      (one) =>
        one['kind'] === 'Ingress'
          ? { ...one, spec: { ...(one['spec'] as Fields), ingressClassName: undefined } }
          : one,
    );
    const other = k8s.dated('Ingress', 'blog/web', {
      ingressClassName: 'nginx',
      defaultBackend: { service: { name: 'web', port: { number: 80 } } },
    });
    const ingresses = [...objects.filter((one) => one['kind'] !== 'IngressClass'), other];
    const nginx = k8s.ingressClass();
    for (const input of [ingresses, [...ingresses, nginx]])
      expect((await migrate(input, undefined, { check: true })).text).to.include('50 %  are not served');
  });

  it('stay open with an annotation that ingress-nginx ignores, if the IngressClass names that controller', async () => {
    const objects = objectsOf('nginx', { 'konghq.com/plugins': 'cors' });
    const nginx = k8s.ingressClass();
    const check = async (input: readonly Fields[]) => (await migrate(input, undefined, { check: true })).text;
    expect(await check([...objects, nginx])).to.include('100 %  behave as before');
    expect(await check(objects)).to.include('100 %  are not served');
  });

  it('keep their matching in a class of this gateway', async () => {
    const spec = { ingressClassName: 'own', rules: [k8s.ingressRule('shop.test', 'web', '/api')] };
    const annotations = { 'konghq.com/plugins': 'key-auth' };
    const { text } = await migrate(
      [
        k8s.ingressClass('own', 'trickstercache.org/gateway-controller'),
        k8s.dated('Ingress', 'shop/web', spec, { annotations }),
      ],
      undefined,
      { class: 'own' },
    );
    expect(text).to.include('type: ExtensionRef').and.not.to.include('RegularExpression');
  });

  it('count as Traefik by their annotations if they have no class', async () => {
    const objects = objectsOf('', { [`${TRAEFIK}router.middlewares`]: 'shop-office@kubernetescrd' }).map(
      (one) =>
        one['kind'] === 'Ingress'
          ? { ...one, spec: { ...(one['spec'] as Fields), ingressClassName: undefined } }
          : one,
    );
    expect((await migrate(objects)).text)
      .to.include('192.0.2.0/24')
      .and.not.to.include('matchDecodedPath');
  });

  it('are served with a difference, or unchanged, if the annotation is known or acknowledged', async () => {
    const ignored = {
      'konghq.com/plugins': 'cors',
      'trickstercache.org/ignore-policies': 'konghq.com/plugins',
    };
    expect((await convert('haproxy', { 'haproxy.org/timeout-server': '5s' })).check).to.include(
      '100 %  are served, with',
    );
    expect((await convert('kong', { ...ignored, 'gethomepage.dev/name': 'shop' })).check).to.include(
      '100 %  behave as before',
    );
  });
});
