import { expect } from 'chai';

import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import {
  ANN,
  type Fields,
  HTPASSWD,
  MigratedSite,
  siteRoute,
  TO_ECHO,
} from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';
import { FROM_ALL, gatewayManifest, trafficPolicyManifest } from '../../support/translation/manifests.js';

const ENVOY = 'SecurityPolicy gateway.envoyproxy.io/v1alpha1';
const DENY = { authorization: { defaultAction: 'Deny' } };
const ref = (kind: string, name: string) => ({
  targetRefs: [{ group: 'gateway.networking.k8s.io', kind, name }],
});

/** A route on our Gateway and on the Gateway `shop/NAME` of another implementation. */
function withOldParent(name: string, gatewayClassName: string, labels: Fields = {}): readonly Fields[] {
  const parentRefs = [{ name }, { namespace: 'infra', name: 'edge' }];
  return [
    gatewayManifest(`shop/${name}`, { gatewayClassName }, { labels }),
    k8s.dated('HTTPRoute', `shop/${name}`, { parentRefs, hostnames: [`${name}.test`], rules: [TO_ECHO] }),
  ];
}

const GUARDED: Readonly<Record<string, readonly Fields[]>> = {
  named: [siteRoute('named'), k8s.dated(ENVOY, 'shop/named', { ...ref('HTTPRoute', 'named'), ...DENY })],
  selected: [
    siteRoute('selected', undefined, { labels: { access: 'staff' } }),
    k8s.dated(ENVOY, 'shop/selected', {
      targetSelectors: [{ kind: 'HTTPRoute', matchExpressions: [{ key: 'access', operator: 'Exists' }] }],
      ...DENY,
    }),
  ],
  parent: [
    ...withOldParent('parent', 'eg'),
    k8s.dated(ENVOY, 'shop/parent', { ...ref('Gateway', 'parent'), ...DENY }),
  ],
  'selected-parent': [
    ...withOldParent('selected-parent', 'eg', { zone: 'private' }),
    k8s.dated(ENVOY, 'infra/private', {
      targetSelectors: [{ kind: 'Gateway', matchLabels: { zone: 'private' }, namespaces: { from: 'All' } }],
      ...DENY,
    }),
    k8s.manifest('ReferenceGrant gateway.networking.k8s.io/v1beta1', 'shop/policies', {
      from: [{ group: 'gateway.envoyproxy.io', kind: 'SecurityPolicy', namespace: 'infra' }],
      to: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway' }],
    }),
  ],
  certificates: [
    ...withOldParent('certificates', 'eg'),
    k8s.dated('ClientTrafficPolicy gateway.envoyproxy.io/v1alpha1', 'shop/certificates', {
      ...ref('Gateway', 'certificates'),
      tls: { clientValidation: { optional: true, mode: 'RequireAndVerify' } },
    }),
  ],
  'istio-parent': [
    ...withOldParent('istio-parent', 'istio'),
    k8s.dated('AuthorizationPolicy security.istio.io/v1', 'shop/parent', ref('Gateway', 'istio-parent')),
  ],
  'istio-pods': [
    ...withOldParent('istio-pods', 'istio'),
    k8s.dated('AuthorizationPolicy security.istio.io/v1', 'shop/pods', {
      selector: { matchLabels: { 'gateway.networking.k8s.io/gateway-name': 'istio-pods' } },
      action: 'CUSTOM',
      provider: { name: 'oauth2-proxy' },
      rules: [{}],
    }),
  ],
};

describe('requests under an access policy of another implementation', () => {
  const site = new MigratedSite();
  let objects: readonly Fields[];

  before(async function () {
    this.timeout(60_000);
    const base = (await site.base()).filter(({ kind }) => kind !== 'Gateway');
    const listener = {
      name: 'https',
      port: site.ports.https,
      protocol: 'HTTPS',
      tls: { certificateRefs: [{ name: 'tls' }] },
    };
    objects = [
      ...base,
      gatewayManifest('infra/edge', {
        gatewayClassName: 'trickster-dedicated',
        listeners: [{ ...listener, ...FROM_ALL }],
      }),
      k8s.manifest('GatewayClass', 'eg', { controllerName: 'gateway.envoyproxy.io/gatewayclass-controller' }),
      k8s.manifest('GatewayClass', 'istio', { controllerName: 'istio.io/gateway-controller' }),
      ...Object.values(GUARDED).flat(),
      siteRoute('public'),
      siteRoute('replaced', undefined, { labels: { access: 'password' } }),
      k8s.secret('shop/users', { auth: HTPASSWD }),
      trafficPolicyManifest('shop/password', {
        targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { access: 'password' } }],
        authentication: { basic: { usersFrom: { name: 'users' } } },
      }),
      siteRoute('acknowledged', undefined, {
        labels: { access: 'staff' },
        annotations: { 'trickstercache.org/ignore-policies': 'SecurityPolicy/selected' },
      }),
    ];
    await site.serve(objects);
  });

  after(() => site.stop());

  const status = (route: string, headers = {}) => site.status(route, headers, { isSecure: true });

  for (const route of Object.keys(GUARDED))
    it(`get 500: ${route}`, async () => {
      expect(await status(route)).to.equal(500);
    });

  it('are served once a policy of ours covers the route, or its owner acknowledges the difference', async () => {
    expect([await status('replaced'), await status('replaced', ANN)]).to.deep.equal([401, 200]);
    expect([await status('acknowledged'), await status('public')]).to.deep.equal([200, 200]);
  });

  it('are reported by status and validate', async () => {
    const printed = await statusCommand(undefined, { mgmt: site.mgmt, allNamespaces: true });
    const ours = k8s.gatewayClass('trickster-dedicated');
    const validate = validateCommand(['-'], {
      standardInput: Buffer.from(k8s.yamlOf([ours, ...objects])),
    }).text;
    for (const route of Object.keys(GUARDED))
      for (const output of [printed, validate])
        expect(output).to.match(new RegExp(`shop/${route}\\b.*(?:\\n +.*)?restricts access`));
  });

  it('are explained with the name of the policy', async () => {
    const text = await explainCommand([`https://named.test:${String(site.ports.https)}/`], {
      mgmt: site.mgmt,
    });
    expect(text).to.match(/SecurityPolicy.* shop\/named.* restricts access/);
  });
});
