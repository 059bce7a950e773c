import { inspect } from 'node:util';

import { expect } from 'chai';

import { translateSnapshot } from '../../../../src/app/translation/translate-files.js';
import { ChangeGate } from '../../../../src/control-plane/aggregation/change-gate.js';
import { parseOptions } from '../../../../src/options/parse-options.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const NGINX = 'k8s.io/ingress-nginx';
const LABELS = { 'app.kubernetes.io/name': 'ingress-nginx', 'app.kubernetes.io/component': 'controller' };
const INTERNAL = { 'networking.gke.io/load-balancer-type': 'Internal' };
const OFFICE = { 'whitelist-source-range': '192.0.2.0/24' };

const service = (key: string, spec: object = {}, metadata: object = {}) =>
  k8s.dated('Service', key, { type: 'LoadBalancer', ports: [{ name: 'http', port: 80 }], ...spec }, metadata);
const old = (spec: object = {}, metadata: object = {}, key = 'ingress-nginx/controller') =>
  service(key, spec, { labels: LABELS, ...metadata });
const ours = (spec: object = {}, metadata: object = {}) => service('edge/gateway', spec, metadata);
const site = (className: string, annotations = {}) =>
  k8s.dated(
    'Ingress',
    'shop/web',
    { ingressClassName: className, rules: [k8s.ingressRule('shop.test', 'web')] },
    { annotations },
  );
const clusterOf = (objects: readonly object[]) =>
  clusterFrom([k8s.service('shop/web'), ...objects].map((object) => objectFrom({ ...object }, 'tolerant')));

function outcomeOf(cluster: ReturnType<typeof clusterOf>, settings = '', controller = NGINX) {
  const { configuration, events } = translateSnapshot(
    parseOptions(
      `kubernetes: { read_only: true, published_service: { namespace: edge, name: gateway }, ingress: { controllers: [${controller}], ${settings} } }`,
      'test',
    ),
    cluster,
  );
  const served = inspect(configuration, { depth: Infinity });
  expect(served).to.include('shop.test');
  return { closedBy: /closedBy: '([^']*)'/.exec(served)?.[1], served, events: JSON.stringify([...events]) };
}

const adopted = (objects: readonly object[], settings = '', controller = NGINX) =>
  outcomeOf(clusterOf([k8s.ingressClass('old', controller), site('old'), ...objects]), settings, controller);

describe('an adopted class', () => {
  const PRIVATE = old({}, { annotations: INTERNAL });

  for (const [title, objects, isClosed] of [
    ['an internal load balancer', [PRIVATE, ours()], true],
    ['source ranges', [old({ loadBalancerSourceRanges: ['10.0.0.0/8'] }), ours()], true],
    ['a ClusterIP', [old({ type: 'ClusterIP' }), ours()], true],
    ['a ClusterIP, like the gateway', [old({ type: 'ClusterIP' }), ours({ type: 'ClusterIP' })], false],
    [
      'a ClusterIP, and the gateway a node port',
      [old({ type: 'ClusterIP' }), ours({ type: 'NodePort' })],
      true,
    ],
    [
      'a ClusterIP, and the gateway an internal load balancer',
      [old({ type: 'ClusterIP' }), ours({}, { annotations: INTERNAL })],
      false,
    ],
    ['an internal load balancer, and the gateway a ClusterIP', [PRIVATE, ours({ type: 'ClusterIP' })], true],
    ['a Service in default', [old({}, { annotations: INTERNAL }, 'default/controller'), ours()], false],
    ['a Service in team-kongo', [old({}, { annotations: INTERNAL }, 'team-kongo/controller'), ours()], false],
    ['source ranges for everyone', [old({ loadBalancerSourceRanges: ['0.0.0.0/0'] }), ours()], false],
    ['a node port', [old({ type: 'NodePort' }), ours()], true],
    ['a node port, like the gateway', [old({ type: 'NodePort' }), ours({ type: 'NodePort' })], false],
    [
      'a private Service that is being deleted',
      [old({}, { annotations: INTERNAL, deletionTimestamp: '2027-01-01T00:00:00Z' }), ours()],
      false,
    ],
    ['a private and a public Service', [PRIVATE, old({}, {}, 'ingress-nginx/public'), ours()], false],
    [
      'only a webhook',
      [old({ type: 'ClusterIP', ports: [{ name: 'https-webhook', port: 443 }] }), ours()],
      false,
    ],
    ['an internal load balancer, like the gateway', [PRIVATE, ours({}, { annotations: INTERNAL })], false],
    [
      "a Service in a team's namespace",
      [old({}, { annotations: INTERNAL }, 'shop/controller'), ours()],
      false,
    ],
    ['no Service', [ours()], false],
  ] as const)
    it(`is ${isClosed ? 'closed' : 'served'} if its controller has ${title}`, () => {
      expect(adopted(objects).closedBy).to.equal(isClosed ? 'Service ingress-nginx/controller' : undefined);
    });

  it('names the setting by which the operator allows a public address', () => {
    expect(adopted([PRIVATE, ours()]).events).to.include('allow_public_address');
    expect(adopted([PRIVATE, ours()], 'allow_public_address: true').closedBy).to.equal(undefined);
  });

  it('is compared only with the Services of its own controller and release', () => {
    const traefik = old(
      {},
      { annotations: INTERNAL, labels: { 'app.kubernetes.io/name': 'traefik' } },
      'traefik/web',
    );
    expect(adopted([traefik, ours()]).closedBy).to.equal(undefined);
    expect(adopted([traefik, old(), ours()], '', 'traefik.io/ingress-controller').closedBy).to.equal(
      'Service traefik/web',
    );
    const of = (instance: string) => ({ labels: { ...LABELS, 'app.kubernetes.io/instance': instance } });
    const annotations = { 'meta.helm.sh/release-namespace': 'platform' };
    const objects = [
      k8s.dated('IngressClass', 'old', { controller: NGINX }, { ...of('lan'), annotations }),
      old({}, of('wan'), 'platform/wan'),
      old({}, of('lan'), 'team-ingress/lan'),
      old({}, { ...of('lan'), annotations: INTERNAL }, 'platform/lan'),
    ];
    expect(outcomeOf(clusterOf([...objects, site('old'), ours()])).closedBy).to.equal('Service platform/lan');
  });

  const KEY = 'ingress-nginx/ingress-nginx-controller';
  for (const [data, isClosed] of [
    [OFFICE, true],
    [{ 'global-auth-url': 'https://login.test/check' }, true],
    [{ 'server-snippet': 'deny all;' }, true],
    [{ 'whitelist-source-range': '0.0.0.0/0', 'enable-modsecurity': 'false', 'use-gzip': 'true' }, false],
  ] as const)
    it(`is ${isClosed ? 'closed' : 'served'} beside an unnamed ConfigMap with ${JSON.stringify(data)}`, () => {
      expect(adopted([k8s.configMap(KEY, data)]).closedBy).to.equal(
        isClosed ? `ConfigMap ${KEY}` : undefined,
      );
    });

  for (const controller of ['k8s.io/lan-ingress-nginx', NGINX])
    it(`of a second ingress-nginx, ${controller}, is closed if its own ConfigMap restricts access`, () => {
      const of = (instance: string) => ({ labels: { ...LABELS, 'app.kubernetes.io/instance': instance } });
      const configMap = (key: string, data: Record<string, string>, instance: string) => {
        const plain = k8s.configMap(key, data);
        return { ...plain, metadata: { ...plain.metadata, ...of(instance) } };
      };
      const OWN = 'ingress-lan/lan-ingress-nginx-controller';
      const closedBy = (data: Record<string, string>, named: string, controllers: string) =>
        outcomeOf(
          clusterOf([
            k8s.dated('IngressClass', 'lan', { controller }, of('lan')),
            site('lan'),
            configMap(KEY, {}, 'wan'),
            configMap(OWN, data, 'lan'),
            k8s.configMap('edge/copy', data),
          ]),
          `nginx_configmap: ${named}`,
          controllers,
        ).closedBy;
      const both = [...new Set([NGINX, controller])].join();
      expect(closedBy(OFFICE, KEY, both)).to.equal(`ConfigMap ${OWN}`);
      expect(closedBy({}, KEY, both)).to.equal(undefined);
      for (const named of [OWN, 'edge/copy']) expect(closedBy(OFFICE, named, controller)).to.equal(undefined);
    });

  it('is closed while its named ConfigMap is missing, and served with one without data', () => {
    const named = `nginx_configmap: ${KEY}`;
    expect(adopted([], named).closedBy).to.equal(`ConfigMap ${KEY}`);
    expect(adopted([{ ...k8s.configMap(KEY, {}), data: undefined }], named).closedBy).to.equal(undefined);
  });

  it('keeps the last version of a deleted ConfigMap, and says so until it is back', () => {
    const gate = new ChangeGate();
    const after = (...objects: readonly object[]) =>
      outcomeOf(
        gate.admit(clusterOf([k8s.ingressClass('old', NGINX), site('old'), ...objects]), [], KEY)!,
        `nginx_configmap: ${KEY}`,
      );
    after(k8s.configMap(KEY, OFFICE));
    for (const { closedBy, served, events } of [after(), after()]) {
      expect([closedBy, served.includes('192.0.2.0')]).to.deep.equal([undefined, true]);
      expect(events).to.include('was deleted');
    }
    const { served, events } = after(k8s.configMap(KEY, {}));
    expect(served + events).to.not.match(/192\.0\.2\.0|was deleted/);
  });
});

describe("an Ingress of the gateway's own class", () => {
  const ownClass = k8s.ingressClass('own', 'trickstercache.org/gateway-controller');
  const isClosed = (annotations: object): boolean => {
    const { closedBy, events } = outcomeOf(clusterOf([ownClass, site('own', annotations)]));
    return closedBy !== undefined || events.includes('ignore-policies: ');
  };

  for (const [key, closing, harmless] of [
    ['nginx.org/basic-auth-secret', 'users', ''],
    ['nginx.com/jwt-key', 'keys', ''],
    ['nginx.org/server-snippets', 'allow 192.0.2.0/24; deny all;', 'add_header X-Frame-Options deny;'],
    ['nginx.org/location-snippets', 'gzip on;\nauth_request /check;', 'auth_basic off;'],
    ['appprotect.f5.com/app-protect-enable', 'True', 'False'],
    ['k8s.apisix.apache.org/allowlist-source-range', '192.0.2.0/24', '0.0.0.0/0'],
    ['k8s.apisix.apache.org/auth-type', 'basicAuth', ''],
    ['ingress.pomerium.io/allow_any_authenticated_user', 'true', 'false'],
    ['zalando.org/skipper-filter', 'compress() -> basicAuth("/etc/users")', 'compress()'],
    ['zalando.org/skipper-predicate', 'ClientIP("192.0.2.0/24")', 'Weight(10)'],
    ['appgw.ingress.kubernetes.io/use-private-ip', 'true', 'false'],
    ['haproxy.org/backend-config-snippet', 'http-request deny unless { src 192.0.2.0/24 }', 'option httplog'],
    ['traefik.ingress.kubernetes.io/router.entrypoints', 'internal, web-lan', 'internal, websecure'],
    ['nginx.org/server-snippets', 'ssl_verify_client on;', 'modsecurity off; ssl_verify_client off;'],
    ['nginx.org/location-snippets', 'auth_basic office;', 'auth_basic "off";'],
  ] as const)
    it(`is closed by ${key}, unless its value restricts nothing`, () => {
      expect([closing, harmless].map((value) => isClosed({ [key]: value }))).to.deep.equal([true, false]);
    });

  for (const key of [
    'trickstercache.org/required-policy',
    'trickstercache.org/requiredPolicies',
    'trickstercache.io/required-policies',
    'required-policies',
  ])
    it(`is closed by the misspelling ${key}, unless it is acknowledged`, () => {
      expect(isClosed({ [key]: 'office' })).to.equal(true);
      expect(isClosed({ [key]: 'office', 'trickstercache.org/ignore-policies': key })).to.equal(false);
    });

  it("is served with another tool's annotation of that name", () => {
    expect(isClosed({ 'example.com/required-policies': 'office' })).to.equal(false);
  });
});
