/** Splits one cluster into folders, omits some, and drops namespaces as kustomize allows. */
import { expect } from 'chai';
import * as fc from 'fast-check';

import { diffCommand } from '../../../../src/tools/cli/diff-command.js';
import { explainFiles } from '../../../../src/tools/cli/explain-files.js';
import { migrateCommand } from '../../../../src/tools/cli/migrate-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import * as k8s from '../../../support/manifests.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const RUNS = { numRuns: Number(process.env['STRESS_RUNS'] ?? 20) };
const OFFICE = { ipACL: { allow: ['10.0.0.0/8'] } };
const ADMISSIONS = [
  { from: 'All' },
  { from: 'Selector', selector: { matchLabels: { team: 'shop' } } },
  { from: 'Selector', selector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } } },
];
const PARTS = ['class', 'gateway', 'namespace', 'service', 'route', 'policy'] as const;
type Part = (typeof PARTS)[number];
type Cluster = Readonly<Record<Part, k8s.Manifest | undefined>>;

const route = (name: string, backend = 'web'): k8s.Manifest =>
  k8s.httpRoute(`shop/${name}`, { name: 'edge', namespace: 'infra' }, [k8s.ruleTo(backend)], {
    hostnames: ['shop.test'],
  });

function clusterOf(namespaces: object): Cluster {
  return {
    class: k8s.gatewayClass(),
    gateway: k8s.gateway('infra/edge', [
      { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces } },
    ]),
    namespace: k8s.manifest('Namespace', 'shop', undefined, { labels: { team: 'shop' } }),
    service: k8s.service('shop/web'),
    route: route('web'),
    policy: k8s.trafficPolicy('shop/office', 'web', OFFICE),
  };
}

const HARMFUL_CHANGES: readonly Partial<Cluster>[] = [
  { policy: undefined },
  { policy: k8s.trafficPolicy('shop/office', 'web', { ipACL: { allow: ['10.0.0.0/7'] } }) },
  { route: undefined },
  { route: route('renamed') },
  { route: route('web', 'wbe') },
  { service: undefined },
];

/** A command cannot notice that a route or a policy is missing, so those are always passed. */
const split = fc.record({
  cluster: fc.constantFrom(...ADMISSIONS).map(clusterOf),
  omitted: fc.subarray<Part>(['class', 'gateway', 'namespace', 'service'], { maxLength: 2 }),
  withoutNamespace: fc.subarray<Part>(['gateway', 'service', 'route', 'policy']),
  common: fc.subarray([...PARTS]),
});
type Split = typeof split extends fc.Arbitrary<infer T> ? T : never;

describe('a cluster that is split into folders', () => {
  let directory: TemporaryDirectory;
  let folders = 0;
  before(() => (directory = new TemporaryDirectory()));
  after(() => {
    directory.remove();
  });

  function folder({ cluster, omitted, withoutNamespace }: Split, parts: readonly Part[]): string {
    const name = String(folders++);
    directory.write(`${name}/kustomization.yaml`, 'resources: []\n');
    for (const part of parts.filter((one) => !omitted.includes(one))) {
      const object = cluster[part];
      if (!object) continue;
      const metadata = {
        ...object.metadata,
        ...(withoutNamespace.includes(part) && { namespace: undefined }),
      };
      directory.write(`${name}/${part}.json`, JSON.stringify({ ...object, metadata }));
    }
    return `${directory.path}/${name}`;
  }

  const others = (parts: readonly Part[]): readonly Part[] => PARTS.filter((part) => !parts.includes(part));
  const foldersOf = (one: Split): readonly string[] => [
    folder(one, one.common),
    folder(one, others(one.common)),
  ];
  const whole = (one: Split): Split => ({ ...one, omitted: [], withoutNamespace: [] });

  function diff(one: Split, change: Partial<Cluster>): { text: string; exitCode: number } {
    const common = one.common.filter((part) => !(part in change));
    const before = { ...one, omitted: one.omitted.filter((part) => !(part in change)) };
    const after = { ...before, cluster: { ...one.cluster, ...change } };
    return diffCommand(folder(before, others(common)), folder(after, others(common)), {
      common: [folder(before, common)],
      failOn: ['unprotected', 'shared', 'unreachable'],
    });
  }

  it('fails diff for each change that fails it for the whole', async () => {
    await fc.assert(
      fc.property(split, fc.constantFrom(...HARMFUL_CHANGES), (one, change) => {
        expect(diff(whole(one), change).text).to.match(/UNPROTECTED|UNREACHABLE/);
        const { text, exitCode } = diff(one, change);
        expect(exitCode, text).to.equal(1);
      }),
      RUNS,
    );
  });

  it('passes diff for a harmless change, or is inconclusive', async () => {
    const change = { policy: k8s.trafficPolicy('shop/office', 'web', { ipACL: { allow: ['10.0.0.0/9'] } }) };
    await fc.assert(
      fc.property(split, (one) => {
        expect(diff(whole(one), change).exitCode).to.equal(0);
        const { text, exitCode } = diff(one, change);
        expect(text).not.to.match(/UNPROTECTED|UNREACHABLE/);
        if (exitCode !== 0) expect(text).to.contain('INCONCLUSIVE');
      }),
      RUNS,
    );
  });

  it('passes validate, as the whole does', async () => {
    await fc.assert(
      fc.property(split, (one) => {
        const { text, exitCode } = validateCommand(foldersOf(one));
        expect(exitCode, text).to.equal(0);
      }),
      RUNS,
    );
  });

  it('gets the route and its policy from explain, or what explain lacks', async () => {
    await fc.assert(
      fc.property(split, async (one) => {
        const { text, problems } = await explainFiles(['http://shop.test/'], foldersOf(one), {});
        if (/matches rule 0[^]*TricksterTrafficPolicy \w+\/office/.test(text)) return;
        const doubt = text.includes('matches rule 0')
          ? /may differ/
          : /may differ|not in these files|serve no listener/;
        expect([text, ...problems].join('\n')).to.match(doubt);
      }),
      RUNS,
    );
  });

  it('gets no route without its address list from migrate', async () => {
    const rules = [{ action: 'Allow', principal: { clientCIDRs: OFFICE.ipACL.allow } }];
    const ofEnvoy = {
      class: k8s.gatewayClass('trickster', {
        controllerName: 'gateway.envoyproxy.io/gatewayclass-controller',
      }),
      policy: k8s.manifest('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'shop/office', {
        targetRefs: [k8s.routeRef('web')],
        authorization: { defaultAction: 'Deny', rules },
      }),
    };
    const migrate = async (one: Split): Promise<string> => {
      const paths = foldersOf({ ...one, cluster: { ...one.cluster, ...ofEnvoy } });
      const flags = { gateways: true, gatewayClass: 'new', gatewayNamespace: 'infra', output: 'yaml' };
      return (await migrateCommand(paths, flags)).text;
    };
    await fc.assert(
      fc.property(split, async (one) => {
        expect(await migrate(whole(one))).to.match(/10\.0\.0\.0\/8[^]*^kind: HTTPRoute/m);
        const text = await migrate(one);
        if (/^kind: HTTPRoute/m.test(text)) expect(text).to.contain('10.0.0.0/8');
      }),
      RUNS,
    );
  });
});
