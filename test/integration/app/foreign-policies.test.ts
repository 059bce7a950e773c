import { expect } from 'chai';
import { Subject, type Subscription } from 'rxjs';

import { watchForeignPolicies } from '../../../src/app/environment/cluster-writers.js';
import type { HttpKubeClient } from '../../../src/control-plane/kube/client/http-kube-client.js';
import { NOT_LEADING, type Leadership } from '../../../src/control-plane/kube/election/leadership.js';
import {
  foreignPolicyEvents,
  type ForeignPolicy,
} from '../../../src/control-plane/planning/foreign-policy-events.js';
import { FakeApiServer } from '../../support/fake-api-server.js';
import { connect } from '../../support/kube/connect.js';
import { silentLogger } from '../../support/kube/objects.js';
import { planned, routeStatus } from '../../support/status/plans.js';
import { until } from '../../support/until.js';

const LEADING: Leadership = {
  leading: true,
  term: { number: 1, signal: new AbortController().signal, isCurrent: () => true },
};
const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews';
const POLICIES = '/apis/gateway.envoyproxy.io/v1alpha1/namespaces/ns/securitypolicies';

const rule = (group: string, resource: string, verb = 'list') => ({
  verbs: [verb],
  apiGroups: [group],
  resources: [resource],
});

const policy = (targetRefs: readonly object[]) => ({
  apiVersion: 'gateway.envoyproxy.io/v1alpha1',
  kind: 'SecurityPolicy',
  spec: { targetRefs },
});

const forRoute = (name: string) => ({ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name });

describe('policies of other products in a cluster', () => {
  let api: FakeApiServer;
  let client: HttpKubeClient;
  let subscription: Subscription;
  let found: (readonly ForeignPolicy[])[];
  let leadership$: Subject<Leadership>;

  beforeEach(async () => {
    api = await FakeApiServer.start();
    client = connect(api.url);
    found = [];
    leadership$ = new Subject();
    const resourceRules = [
      rule('gateway.envoyproxy.io', 'securitypolicies'),
      rule('kuadrant.io', 'authpolicies'),
      rule('', 'secrets'),
      rule('*', '*'),
      rule('coordination.k8s.io', 'leases', 'get'),
    ];
    const always = Number.MAX_SAFE_INTEGER;
    api.plan(({ path }) => path === REVIEWS, { body: JSON.stringify({ status: { resourceRules } }) }, always);
    const preferredVersion = { groupVersion: 'gateway.envoyproxy.io/v1alpha1' };
    api.plan(
      ({ path }) => path === '/apis/gateway.envoyproxy.io',
      { body: JSON.stringify({ preferredVersion }) },
      always,
    );
    api.put(`${POLICIES}/login`, policy([forRoute('x'), forRoute('x'), { kind: 'Service', name: 'x' }]));
    api.put(`${POLICIES}/other`, policy([{ group: '', kind: 'Pod', name: 'x' }]));
    subscription = watchForeignPolicies(leadership$, {
      client,
      namespace: 'ns',
      logger: silentLogger,
      intervalMs: 20,
    }).subscribe({ next: (policies) => found.push(policies), error: () => found.push([]) });
  });

  afterEach(async () => {
    subscription.unsubscribe();
    await client.close();
    await api.stop();
  });

  it('are told about on the objects that they are for, by the leader', async () => {
    leadership$.next(LEADING);
    await until(() => found.length > 0);
    const events = foreignPolicyEvents(found[0] ?? [], [planned(routeStatus())]);
    expect(events).to.have.length(1);
    expect(events[0]).to.deep.include({ type: 'Warning', reason: 'PolicyNotApplied' });
    expect(events[0]?.message).to.match(
      /^SecurityPolicy ns\/login of gateway\.envoyproxy\.io targets this HTTPRoute but is not enforced/,
    );
    expect(foreignPolicyEvents(found[0] ?? [], [])).to.deep.equal([]);
    api.remove(`${POLICIES}/login`);
    await until(() => found.at(-1)?.length === 0);
  });

  it('are looked for by nobody else, and only where a role names them', async () => {
    leadership$.next(NOT_LEADING);
    expect(api.requests).to.have.length(0);
    leadership$.next(LEADING);
    await until(() => found.length > 1);
    expect(new Set(api.requests.map(({ path }) => path))).to.deep.equal(
      new Set([
        REVIEWS,
        '/apis/gateway.envoyproxy.io',
        '/apis/gateway.envoyproxy.io/v1alpha1/securitypolicies',
        '/apis/kuadrant.io',
      ]),
    );
  });
});
