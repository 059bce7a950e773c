import { inspect } from 'node:util';

import { expect } from 'chai';

import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { withMissingClasses } from '../../../../src/control-plane/ingress/migrate/classes-in-files.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { TranslatedManifests, trafficPolicyManifest } from '../../../support/translation/manifests.js';
import { CONTROLLER_NAME } from '../../../support/translation/settings.js';

const MIDDLEWARES = 'traefik.ingress.kubernetes.io/router.middlewares';
const NGINX = 'k8s.io/ingress-nginx';
const AKS = 'webapprouting.kubernetes.azure.com/nginx';

function serve(
  annotations: object,
  controller = CONTROLLER_NAME,
  ...more: readonly Record<string, unknown>[]
) {
  const spec = { ingressClassName: 'edge', rules: [k8s.ingressRule('shop.test', 'web')] };
  const served = new TranslatedManifests([
    k8s.ingressClass('edge', controller),
    k8s.service('shop/web'),
    k8s.dated('Ingress', 'shop/web', spec, { annotations }),
    ...more,
  ]);
  const events = served.translation.events.filter(({ object }) => object.kind === 'Ingress');
  return {
    server: served.serverOf('http://shop.test/'),
    events: events.map(({ message }) => message).join('\n'),
  };
}

describe('an Ingress with annotations of another controller', () => {
  for (const [key, value] of Object.entries({
    [MIDDLEWARES]: 'shop-login@kubernetescrd',
    'haproxy.org/allow-list': '192.0.2.0/24',
    'haproxy-ingress.github.io/auth-url': 'https://login.test',
    'haproxy-ingress.github.io/allowlist-source-range': '0.0.0.0/0,!192.0.2.0/24',
    'traefik.frontend.whiteList.sourceRange': '192.0.2.0/24',
    'konghq.com/plugins': 'key-auth',
    'plugins.konghq.com': 'key-auth',
    'alb.ingress.kubernetes.io/inbound-cidrs': '192.0.2.0/24',
    'ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24',
  }))
    it(`fails closed on ${key} until its owner ignores that, unless ingress-nginx has ignored it`, () => {
      const [own, nginx] = [serve({ [key]: value }), serve({ [key]: value }, NGINX)];
      expect(own.server).to.equal('closed');
      expect(own.events).to.include(`trickstercache.org/ignore-policies: ${key}`);
      expect(nginx.server).to.equal(key.startsWith('ingress.kubernetes.io/') ? 'closed' : 'shop/web');
      expect(nginx.events).to.include(key);
      expect(serve({ [key]: value, 'trickstercache.org/ignore-policies': key })).to.deep.equal({
        server: 'shop/web',
        events: '',
      });
    });

  it('is served once a policy or an applied annotation restricts access instead', () => {
    const policy = trafficPolicyManifest('shop/office', {
      targetRefs: [{ group: 'networking.k8s.io', kind: 'Ingress', name: 'web' }],
      ipACL: { allow: ['192.0.2.0/24'] },
    });
    const list = { 'nginx.ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24' };
    expect(serve({ [MIDDLEWARES]: 'a' }, CONTROLLER_NAME, policy).server).to.equal('shop/web');
    expect(serve({ 'ingress.kubernetes.io/auth-type': 'basic', ...list }, NGINX).server).to.equal('shop/web');
  });

  for (const successor of ['', ' '])
    it(`stays closed if the successor of an old allow list is "${successor}"`, () => {
      const key = 'ingress.kubernetes.io/whitelist-source-range';
      expect(serve({ [key]: '192.0.2.0/24', [`nginx.${key}`]: successor }, NGINX).events).to.match(
        /is empty.*Requests get 503/,
      );
    });

  it('is served with an Event if the annotation is no known restriction', () => {
    const { server, events } = serve({ 'haproxy.org/timeout-server': '5s' });
    expect(server).to.equal('shop/web');
    expect(events).to.include('haproxy.org/timeout-server"] is an annotation of HAProxy');
  });

  it('has no Event for what changes nothing', () => {
    const annotations = {
      'haproxy.org/timeout-server': '5s',
      'ingress.kubernetes.io/whitelist-source-range': '0.0.0.0/0,::/0',
      'ingress.kubernetes.io/ssl-redirect': 'false',
      'nginx.ingress.kubernetes.io/ssl-redirect': 'false',
      'example.com/owner': 'shop',
    };
    expect(serve(annotations, NGINX)).to.deep.equal({ server: 'shop/web', events: '' });
  });
});

describe('a restriction of another controller beside an open Ingress', () => {
  const PLUGINS = { 'konghq.com/plugins': 'key-auth' };
  const ingress = (name: string, path: string, pathType: string, annotations: object = {}) => {
    const spec = { ingressClassName: 'edge', rules: [k8s.ingressRule('shop.test', name, path, pathType)] };
    return k8s.dated('Ingress', `shop/${name}`, spec, { annotations });
  };
  const site = (admin: Record<string, unknown>, ofService: object = {}, controller = CONTROLLER_NAME) =>
    new TranslatedManifests([
      k8s.ingressClass('edge', controller),
      k8s.service('shop/web'),
      k8s.service('shop/admin', [{ port: 80 }], { annotations: ofService }),
      ingress('web', '/', 'Prefix'),
      admin,
    ]);

  for (const path of ['/admin', '/~alice'])
    it(`closes only its own path ${path}`, () => {
      const served = site(ingress('admin', path, 'Prefix', PLUGINS));
      const servers = [`${path}/x`, `${path}-docs`, '/'].map((target) =>
        served.serverOf(`http://shop.test${target}`),
      );
      expect(servers).to.deep.equal(['closed', 'shop/web', 'shop/web']);
    });

  it('closes the Ingress of a Service that has it, except in a class of ingress-nginx or if it is ignored', () => {
    const admin = ingress('admin', '/admin', 'Prefix');
    const ignoring = ingress('admin', '/admin', 'Prefix', {
      'trickstercache.org/ignore-policies': 'konghq.com/plugins',
    });
    const sites = [site(admin, PLUGINS), site(admin, PLUGINS, NGINX), site(ignoring, PLUGINS)];
    expect(sites.map((one) => one.serverOf('http://shop.test/admin'))).to.deep.equal([
      'closed',
      'shop/admin',
      'shop/admin',
    ]);
    expect(JSON.stringify(sites[0]?.translation.events)).to.include('konghq.com/plugins on Service admin');
  });
});

describe('an access annotation of another controller in a class without an IngressClass', () => {
  for (const [name, isClosed] of [
    ['traefik', true],
    ['nginx-internal', false],
  ] as const)
    it(`${isClosed ? 'closes' : 'does not close'} an Ingress of the class ${name}`, () => {
      const options = parseOptions(
        `kubernetes: { ingress_class: ${name}, ingress: { nginx_annotations: true, controllers: [${NGINX}] } }`,
        'test',
      );
      const spec = { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
      const annotations = { 'kubernetes.io/ingress.class': name, [MIDDLEWARES]: 'auth' };
      const cluster = clusterFrom([
        objectFrom(k8s.dated('Ingress', 'shop/web', spec, { annotations }), 'tolerant'),
      ]);
      for (const input of [cluster, withMissingClasses(cluster)])
        expect(JSON.stringify([...translateSnapshot(options, input).events])).to.include(
          isClosed ? `ignore-policies: ${MIDDLEWARES}` : 'restricts nothing here',
        );
    });
});

describe('the controller that has served an Ingress', () => {
  const CONFIG_MAP = 'nginx_configmap: infra/nginx';
  const PLUGINS = { 'konghq.com/plugins': 'key-auth' };

  /** Without a controller, the class exists only in the legacy annotation. */
  function translate(name: string, controller: string | undefined, settings: string, ofService?: object) {
    const spec = { rules: [k8s.ingressRule('shop.test', 'web')] };
    const service = k8s.service('shop/web');
    const objects = [
      ...(controller === undefined ? [] : [k8s.ingressClass(name, controller)]),
      // An address list would take the place of the Service's annotation.
      k8s.configMap('infra/nginx', ofService ? {} : { 'whitelist-source-range': '192.0.2.0/24' }),
      { ...service, metadata: { namespace: 'shop', name: 'web', annotations: ofService } },
      k8s.dated('Ingress', 'shop/web', spec, { annotations: { 'kubernetes.io/ingress.class': name } }),
    ];
    const { configuration, events } = translateSnapshot(
      parseOptions(`kubernetes: { ingress_class: ${name}, ingress: { ${settings} } }`, 'test'),
      clusterFrom(objects.map((object) => objectFrom(object, 'tolerant'))),
    );
    const served = inspect(configuration, { depth: Infinity });
    expect(served).to.include('shop.test');
    return {
      hasAddressList: served.includes('192.0.2.0'),
      isClosed: JSON.stringify([...events]).includes('konghq.com/plugins on Service web'),
    };
  }

  for (const [controller, hasAddressList, isClosed] of [
    [NGINX, true, false],
    ['k8s.io/internal-ingress-nginx', true, false],
    [AKS, true, false],
    ['k8s.io/ingress-nginx-azure', true, false],
    ['example.com/internal', true, true],
    ['azure/application-gateway', false, true],
    ['nginx.org/ingress-controller', false, true],
    ['traefik.io/ingress-controller', false, true],
    [CONTROLLER_NAME, false, true],
  ] as const) {
    const settings = `controllers: [${controller}], ${CONFIG_MAP}`;

    it(`${hasAddressList ? 'gets' : 'does not get'} the ConfigMap of ingress-nginx as ${controller}`, () => {
      expect(translate('edge', controller, settings)).to.deep.equal({ hasAddressList, isClosed: false });
    });

    it(`${isClosed ? 'may have read' : 'has ignored'} the access annotation of a Service as ${controller}`, () => {
      expect(translate('edge', controller, settings, PLUGINS).isClosed).to.equal(isClosed);
    });
  }

  for (const [owner, other] of [
    [NGINX, 'istio.io/ingress-controller'],
    [NGINX, AKS],
    [AKS, 'istio.io/ingress-controller'],
    ['example.com/internal', 'nginx.org/ingress-controller'],
  ] as const)
    it(`gets the ConfigMap as ${owner}, and not as ${other} beside it`, () => {
      const settings = `controllers: [${other}, ${owner}], ${CONFIG_MAP}`;
      const lists = [owner, other].map((one) => translate('edge', one, settings).hasAddressList);
      expect(lists).to.deep.equal([true, false]);
    });

  it("leaves the gateway's own class alone beside a renamed ingress-nginx", () => {
    const settings = `controllers: [k8s.io/internal-ingress-nginx], ${CONFIG_MAP}`;
    expect(translate('trickster', CONTROLLER_NAME, settings).hasAddressList).to.equal(false);
  });

  for (const settings of ['nginx_annotations: true', `controllers: [${NGINX}]`])
    it(`is ingress-nginx only for a legacy class with nginx in its name, with ${settings}`, () => {
      const closed = ['kong', 'internal', 'nginx-internal'].filter(
        (name) => translate(name, undefined, settings, PLUGINS).isClosed,
      );
      expect(closed).to.deep.equal(['kong', 'internal']);
    });
});
