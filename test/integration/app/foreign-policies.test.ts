import { expect } from 'chai';
import { filter, firstValueFrom, type Subscription } from 'rxjs';

import type { HttpKubeClient } from '../../../src/control-plane/kube/client/http-kube-client.js';
import { watchForeignPolicies } from '../../../src/control-plane/kube/watch/foreign-policies.js';
import { FakeApiServer } from '../../support/fake-api-server.js';
import { connect } from '../../support/kube/connect.js';
import { silentLogger } from '../../support/kube/objects.js';
import { until } from '../../support/until.js';
import { WITHOUT_KONG } from '../../../src/control-plane/apis/foreign-policy.js';

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews';
const VERSION = 'gateway.envoyproxy.io/v1alpha1';
const POLICIES = `/apis/${VERSION}/namespaces/ns/securitypolicies`;
const ALWAYS = Number.MAX_SAFE_INTEGER;
const rule = (group: string, resource: string, verb = 'list') => ({
  verbs: [verb],
  apiGroups: [group],
  resources: [resource],
});
const policy = (targetRefs: readonly object[]) => ({
  apiVersion: VERSION,
  kind: 'SecurityPolicy',
  spec: { targetRefs, jwt: {} },
});
const KONG = 'configuration.konghq.com';
const ROUTE = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'x' };

describe('policies of other implementations in a cluster', () => {
  let api: FakeApiServer;
  let client: HttpKubeClient;
  let subscription: Subscription;
  let found: string[];
  let lacksKong: boolean;
  let groupVersions: string[];

  function announce(served: readonly string[]): void {
    const versions = served.map((groupVersion) => ({ groupVersion }));
    api.plan(
      ({ path }) => path === '/apis/gateway.envoyproxy.io' && groupVersions === served,
      { body: JSON.stringify({ versions }) },
      ALWAYS,
    );
  }

  function watch(watchedNamespaces?: readonly string[]): void {
    announce(groupVersions);
    subscription = watchForeignPolicies({
      client,
      namespace: 'ns',
      watchedNamespaces,
      logger: silentLogger,
      intervalMs: 20,
    }).subscribe({
      next: (policies) => {
        lacksKong = policies.includes(WITHOUT_KONG);
        found.push(
          policies
            .filter((one) => one !== WITHOUT_KONG)
            .map(({ metadata }) => metadata.name)
            .join(),
        );
      },
      error: () => found.push('error'),
    });
  }

  beforeEach(async () => {
    api = await FakeApiServer.start();
    client = connect(api.url);
    found = [];
    groupVersions = [VERSION];
    const resourceRules = [
      rule('gateway.envoyproxy.io', 'securitypolicies'),
      rule('kuadrant.io', 'authpolicies'),
      rule(KONG, 'kongclusterplugins'),
      rule('', 'secrets'),
      rule('*', '*'),
      rule('coordination.k8s.io', 'leases', 'get'),
    ];
    api.plan(({ path }) => path === REVIEWS, { body: JSON.stringify({ status: { resourceRules } }) }, ALWAYS);
    api.served.set(VERSION, ['securitypolicies', 'envoyproxies']);
    api.put(`${POLICIES}/login`, policy([ROUTE]));
    api.put(`${POLICIES}/other`, policy([{ group: '', kind: 'Pod', name: 'x' }]));
  });
  afterEach(async () => {
    subscription.unsubscribe();
    await client.close();
    await api.stop();
  });

  it('are complete in the first value, and are watched', async () => {
    watch();
    await until(() => found.length > 0);
    api.remove(`${POLICIES}/login`);
    await until(() => found.length > 1);
    expect(found).to.deep.equal(['login', '']);
  });

  it('are read in another version if the preferred one cannot be converted', async () => {
    const preferred = 'gateway.envoyproxy.io/v1';
    groupVersions.unshift(preferred);
    api.served.set(preferred, ['securitypolicies']);
    api.plan(({ path }) => path === `/apis/${preferred}/securitypolicies`, { status: 500 }, ALWAYS);
    watch();
    await until(() => found.length > 0);
    api.remove(`${POLICIES}/login`);
    await until(() => found.length > 1);
    expect(found).to.deep.equal(['login', '']);
  });

  it('are read in the version that replaces the one at the start', async () => {
    const next = 'gateway.envoyproxy.io/v1';
    watch();
    await until(() => found.length > 0);
    api.served.set(next, ['securitypolicies']);
    api.put(`/apis/${next}/namespaces/ns/securitypolicies/upgraded`, policy([ROUTE]));
    groupVersions = [next];
    announce(groupVersions);
    api.plan(({ path }) => path.startsWith(`/apis/${VERSION}`), { status: 404 }, ALWAYS);
    api.endWatches();
    await until(() => found.at(-1)?.includes('upgraded') === true);
    expect(found).not.to.include('');
  });

  for (const namespaces of [undefined, ['ns', 'other']])
    it(`include Kong's cluster plugins, and tell whether its CRDs are gone, in ${namespaces ? 'some' : 'all'} namespaces`, async () => {
      let isInstalled = false;
      const apiVersion = `${KONG}/v1`;
      const body = JSON.stringify({ versions: [{ groupVersion: apiVersion }] });
      api.plan(({ path }) => isInstalled && path === `/apis/${KONG}`, { body }, ALWAYS);
      api.served.set(apiVersion, ['kongclusterplugins']);
      api.put(`/apis/${apiVersion}/kongclusterplugins/keys`, {
        apiVersion,
        kind: 'KongClusterPlugin',
        plugin: 'key-auth',
      });
      watch(namespaces);
      await until(() => found.length > 0);
      expect(lacksKong).to.equal(true);
      isInstalled = true;
      await until(() => found.at(-1) === 'login,keys');
      expect(lacksKong).to.equal(false);
      isInstalled = false;
      await until(() => lacksKong);
    });

  it("do not take Kong's CRDs for gone if discovery is forbidden", async () => {
    api.plan(({ path }) => path === `/apis/${KONG}`, { status: 403 }, ALWAYS);
    watch();
    await until(() => found.length > 0);
    expect(lacksKong).to.equal(false);
  });

  for (const [group, plural] of [
    [KONG, 'kongplugins'],
    ['networking.gke.io', 'gcpbackendpolicies'],
    ['networking.gke.io', 'gcpauthzpolicies'],
    ['cloud.google.com', 'backendconfigs'],
  ] as const)
    it(`are reported if the role omits the installed ${plural}`, async () => {
      const body = JSON.stringify({ versions: [{ groupVersion: `${group}/v1` }] });
      const message = `cannot list resource "${plural}" in API group "${group}"`;
      api.plan(({ path }) => path === `/apis/${group}`, { body }, ALWAYS);
      api.plan(({ path }) => path.endsWith(plural), { status: 403, message }, ALWAYS);
      api.served.set(`${group}/v1`, [plural]);
      watch();
      await until(() => found.at(-1) === 'login');
      expect(
        (await firstValueFrom(client.missingPermissions.messages$, { defaultValue: [] })).join(),
      ).to.contain(message);
    });

  it('are requested only where a role names them', async () => {
    watch();
    await until(() => found.length > 0);
    expect(new Set(api.requests.map(({ path }) => path))).to.deep.equal(
      new Set([
        REVIEWS,
        '/apis/gateway.envoyproxy.io',
        `/apis/${VERSION}`,
        `/apis/${VERSION}/securitypolicies`,
        '/apis/kuadrant.io',
        '/apis/networking.gke.io',
        '/apis/cloud.google.com',
        `/apis/${KONG}`,
      ]),
    );
  });

  it('are polled under a role that does not allow watching, which is reported', async () => {
    const message =
      'securitypolicies is forbidden: User "gateway" cannot watch resource "securitypolicies" in API group "gateway.envoyproxy.io" at the cluster scope';
    api.plan(({ query }) => query.get('watch') === 'true', { status: 403, message }, ALWAYS);
    watch();
    const denied$ = client.missingPermissions.messages$.pipe(filter(({ length }) => length > 0));
    expect((await firstValueFrom(denied$, { defaultValue: [] })).join()).to.contain(
      'cannot watch resource "securitypolicies"',
    );
    api.put(`${POLICIES}/second`, policy([ROUTE]));
    await until(() => found.at(-1) === 'login,second');
  });
});
