import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parse } from 'yaml';

import { AGGREGATED_GROUP, pathOf } from '../../support/simulation/api-paths.js';
import { accessOf } from '../../support/simulation/model.js';
import { scenario } from '../../support/simulation/scenario.js';

const [SHOP, BLOG, DATA] = ['shop-1', 'blog-1', 'data-1'];
const POLICIES = 'trickstertrafficpolicies';
const FORBIDDEN = { effect: { status: 403 }, on: 'reads' } as const;

describe('operations on a cluster', () => {
  for (const [group, effect, access] of [
    [AGGREGATED_GROUP, { status: 503 }, 'open'],
    [AGGREGATED_GROUP, { lagMs: 30_000 }, 'open'],
    ['gateway.envoyproxy.io', { status: 503 }, 'closed'],
  ] as const)
    it(
      `a new pod's route is ${access} while ${group} has ${JSON.stringify(effect)}`,
      scenario(false, async ({ simulation, open }) => {
        simulation.inject(simulation.slots, { effect, on: 'reads', group });
        const replica = simulation.start(simulation.slots[1]);
        await simulation.pass(2_000);
        expect(accessOf(replica.served, open)).to.equal(access);
      }),
    );

  it(
    'applies the edit that removes the dependency of a shared Gateway on an unreadable namespace',
    scenario(true, async ({ simulation, replica, gateway }) => {
      const { teams } = simulation;
      const http = {
        name: 'http',
        port: 80,
        protocol: 'HTTP',
        allowedRoutes: { namespaces: { from: 'All' } },
      };
      const tls = { certificateRefs: [{ namespace: BLOG, name: 'tls' }] };
      const listen = async (...listeners: readonly object[]): Promise<void> => {
        await teams.apply('Gateway', SHOP, gateway.name, { spec: { listeners } });
        await simulation.pass(5_000);
      };
      await listen(http, { name: 'blog', port: 443, protocol: 'HTTPS', tls });
      simulation.inject(simulation.slots, { effect: { status: 403 }, on: 'all', namespace: BLOG });
      await simulation.pass(5_000);
      await listen(http, { name: 'blog', port: 8443, protocol: 'HTTPS', tls });
      const added = await teams.addRoute(DATA, gateway, 'open');
      await simulation.pass(5_000);
      expect(accessOf(replica.served, added)).to.equal('closed');
      await listen(http);
      expect(accessOf(replica.served, added)).to.equal('open');
    }),
  );

  it(
    'proceeds when an unused optional kind is taken out of the role',
    scenario(false, async ({ simulation, replica, gateway }) => {
      simulation.inject(simulation.slots, { ...FORBIDDEN, plural: 'ingresses' });
      const added = await simulation.teams.addRoute(SHOP, gateway, 'open');
      await simulation.pass(40_000);
      expect(accessOf(replica.served, added)).to.equal('open');
    }),
  );

  for (const [state, readsCrds] of [
    ['terminating', true],
    ['terminating', false],
    ['uninstalled', true],
    ['uninstalled', false],
    ['replaced', true],
  ] as const)
    it(
      `keeps a policy whose CRD is ${state}, ${readsCrds ? 'with' : 'without'} permission to read CRDs`,
      scenario(!readsCrds, async ({ api, simulation, replica, guarded }) => {
        const { teams, slots } = simulation;
        if (!readsCrds) simulation.inject(slots, { ...FORBIDDEN, plural: 'customresourcedefinitions' });
        const metadata = { creationTimestamp: new Date(Date.now()).toISOString() };
        if (state === 'replaced') api.crds.set(POLICIES, { metadata });
        else api[state].add(POLICIES);
        await teams.deletePolicy(guarded);
        for (let ms = 1; ms < 100_000; ms *= 2) {
          await simulation.pass(ms);
          expect(accessOf(replica.served, guarded)).to.equal('guarded');
        }
        expect(replica.problems.join()).to.contain(`${SHOP}/${guarded.name}: was deleted with its CRD`);
        api.terminating.clear();
        api.uninstalled.clear();
        await simulation.pass(10_000);
        expect(accessOf(replica.served, guarded)).to.equal('guarded');
        await teams.addPolicy(guarded);
        await simulation.pass(1_000);
        await teams.deletePolicy(guarded);
        await simulation.pass(4_000);
        expect([accessOf(replica.served, guarded), ...replica.problems]).to.deep.equal(['open']);
      }),
    );

  it(
    "keeps another implementation's policy only if it vanishes with its CRD",
    scenario(false, async ({ api, simulation, replica, open }) => {
      const targetRefs = [{ kind: 'HTTPRoute', name: open.name }];
      for (const expected of ['open', 'closed']) {
        await simulation.teams.apply('SecurityPolicy', SHOP, open.name, { spec: { targetRefs, jwt: {} } });
        await simulation.pass(1_000);
        if (expected === 'closed') api.terminating.add('securitypolicies');
        await simulation.teams.delete('SecurityPolicy', open);
        await simulation.pass(5_000);
        expect(accessOf(replica.served, open)).to.equal(expected);
      }
    }),
  );

  for (const [when, outageMs, changes] of [
    ['while it is behind the watches', 1, 0],
    ['although it has passed the watches during the outage', 20_000, 100],
  ] as const)
    it(
      `follows an etcd that was restored from a snapshot, ${when}`,
      scenario(false, async ({ api, simulation, replica, gateway }) => {
        const { teams, slots } = simulation;
        const write = async (count: number): Promise<void> => {
          for (let index = 0; index < count; index++)
            await teams.apply('ConfigMap', SHOP, `filler-${String(index)}`, {});
        };
        const restore = api.snapshot();
        await write(50);
        const lost = await teams.addRoute(SHOP, gateway, 'open');
        await simulation.pass(15_000);
        expect(accessOf(replica.served, lost)).to.equal('open');
        simulation.inject(slots, { effect: { status: 0 }, on: 'all' }, outageMs);
        restore();
        const added = await teams.addRoute(SHOP, gateway, 'guarded');
        await write(changes);
        await simulation.pass(outageMs + 30_000);
        expect([lost, added].map((route) => accessOf(replica.served, route))).to.deep.equal([
          'closed',
          'guarded',
        ]);
      }),
    );

  it(
    'reports a CRD that is older than the gateway',
    scenario(false, async ({ api, simulation, replica }) => {
      const read = (plural: string): string => readFileSync(`crds/${plural}.trickstercache.org.yaml`, 'utf8');
      for (const plural of ['trickstercachepolicies', 'tricksterfilters', 'addresspools', 'cachepurges'])
        api.crds.set(plural, parse(read(plural)) as object);
      api.crds.set(POLICIES, parse(read(POLICIES).replace(' geoIP:', ' other:')) as object);
      await simulation.pass(61_000);
      expect(replica.problems).to.have.length(1);
      expect(replica.problems[0]).to.contain('older than the gateway, so the API server drops spec.geoIP. ');
    }),
  );

  it(
    'closes the route of a policy that lost a restriction to an older CRD',
    scenario(false, async ({ api, simulation, replica, guarded }) => {
      const geoIP = { 'f:geoIP': { 'f:allow': {} } };
      for (const [owned, applied, expected] of [
        [geoIP, undefined, 'closed'],
        [geoIP, { geoIP: {} }, 'closed'],
        [geoIP, {}, 'guarded'],
        [{ 'f:ipACL': { 'f:ofNewerVersion': {} } }, undefined, 'closed'],
        [{ 'f:compression': { 'f:codings': {} } }, undefined, 'guarded'],
        [{ 'f:ofNewerVersion': {} }, undefined, 'closed'],
        [{ 'f:ipACL': { 'f:allow': {} } }, undefined, 'guarded'],
      ] as const) {
        const manager = applied ? 'kubectl-client-side-apply' : 'helm';
        const metadata = {
          managedFields: [{ manager, fieldsV1: { 'f:spec': owned } }],
          annotations: {
            'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec: applied }),
          },
        };
        await api.patch(pathOf('TricksterTrafficPolicy', SHOP, guarded.name), {
          type: 'merge',
          body: { metadata },
        });
        await simulation.pass(1_000);
        expect(accessOf(replica.served, guarded), JSON.stringify(metadata)).to.equal(expected);
      }
    }),
  );

  it(
    'serves the route of a policy from which admission removed a field',
    scenario(false, async ({ api, simulation, replica, guarded }) => {
      const [EARLIER, LATER] = ['2031-01-01T00:00:00Z', '2031-01-02T00:00:00Z'];
      const text = readFileSync(`crds/${POLICIES}.trickstercache.org.yaml`, 'utf8');
      const crdOf = (time: string, yaml = text): object => ({
        ...(parse(yaml) as object),
        metadata: { managedFields: [{ time, fieldsV1: { 'f:spec': { 'f:versions': {} } } }] },
      });
      const [before, upgraded] = [crdOf(EARLIER), crdOf('2031-01-03T00:00:00Z')];
      const [control, field] = [{ 'f:geoIP': {} }, { 'f:ipACL': { 'f:deny': {} } }];
      const cases = [
        [control, 'Apply', before, 'guarded'],
        [control, 'Apply', crdOf(EARLIER, text.replace(' geoIP:', ' other:')), 'closed'],
        // Every CRD with ipACL has ipACL.deny.
        [field, 'Update', upgraded, 'guarded'],
        [field, 'Apply', crdOf(EARLIER, text.replaceAll(' deny:', ' other:')), 'closed'],
        [field, 'Apply', {}, 'guarded'],
        // An older CRD may have been installed in between.
        [control, 'Apply', upgraded, 'closed'],
        [control, 'Apply', before, 'guarded'],
        // A patch after the return of the newer CRD restores nothing.
        [control, 'Update', before, 'closed'],
      ] as const;
      for (const [index, [owned, operation, crd, expected]] of cases.entries()) {
        api.crds.set(POLICIES, crd);
        const managedFields = [{ operation, time: LATER, fieldsV1: { 'f:spec': owned } }];
        const body = { metadata: { managedFields, labels: { case: String(index) } } };
        await api.patch(pathOf('TricksterTrafficPolicy', SHOP, guarded.name), { type: 'merge', body });
        await simulation.pass(1_000);
        expect(accessOf(replica.served, guarded), `case ${String(index)}`).to.equal(expected);
        if (index > 0) continue;
        const fresh = simulation.start(simulation.slots[1]);
        await simulation.pass(2_000);
        expect(accessOf(fresh.served, guarded)).to.equal('guarded');
      }
    }),
  );

  it(
    'reads a pruned policy again when its watch ends, because a newer CRD restores fields without an event',
    scenario(false, async ({ api, simulation, replica, guarded }) => {
      const watch = api.watch.bind(api);
      api.watch = async function* (path, query, ...rest) {
        for await (const lines of watch(path, { ...query, timeoutSeconds: 10 }, ...rest))
          yield lines.map((line) => line.replace(/,"ipACL":\{.*?\}/, ''));
      };
      // The leader writes no status, which would give the policy a new version.
      simulation.inject(simulation.slots, { effect: { status: 403 }, on: 'writes', plural: POLICIES });
      simulation.inject(simulation.slots, { effect: { status: 0 }, on: 'reads', plural: POLICIES }, 1);
      await simulation.pass(5_000);
      const metadata = { managedFields: [{ fieldsV1: { 'f:spec': { 'f:ipACL': {} } } }] };
      await api.patch(pathOf('TricksterTrafficPolicy', SHOP, guarded.name), {
        type: 'merge',
        body: { metadata },
      });
      await simulation.pass(1_000);
      expect(accessOf(replica.served, guarded)).to.equal('closed');
      await simulation.pass(65_000);
      expect(accessOf(replica.served, guarded)).to.equal('guarded');
    }),
  );
});
