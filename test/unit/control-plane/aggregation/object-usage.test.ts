import { deepStrictEqual } from 'node:assert';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { ObjectUsage } from '../../../../src/control-plane/aggregation/object-usage.js';
import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import { HOST_RECORD_NAME } from '../../../../src/control-plane/graph/conflicts/host-record.js';
import { isRoute } from '../../../../src/control-plane/translation/foreign-routes.js';
import { translate } from '../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { arbitraryChange, healthyCluster } from '../../../support/translation/random-cluster.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

const [settings, libraries] = [testSettings(), fakeLibraries()];
const RUNS = Number(process.env['STRESS_CLUSTERS'] ?? '12');
const hostRecord = 'version 2\n1 x a.test 80\n2 y b.a.test 80,443\n';
const record = objectFrom(k8s.configMap(`infra/${HOST_RECORD_NAME}`, { hostnames: hostRecord }));

function select(
  objects: Iterable<AnyObject>,
  usage = new ObjectUsage({
    options: () => settings,
    requestConfigMaps: () => undefined,
    hasOwnStatus: () => false,
  }),
): ObjectUsage {
  usage.select(clusterFrom([record, ...objects]), [], settings);
  return usage;
}

function outcomeOf(objects: Iterable<AnyObject>): object {
  const { planHostRecord, ...rest } = translate(
    settings,
    libraries,
    testInput(clusterFrom([...objects]), { hostRecord }),
  );
  return { ...rest, record: planHostRecord!() };
}

const foreignClass = (name: string): AnyObject =>
  objectFrom(k8s.manifest('GatewayClass', name, { controllerName: 'example.net/other' }));

describe('a change beside another controller', function () {
  this.timeout(60_000 + RUNS * 1_000);

  it('is skipped only if a full translation and the record of hostnames stay the same', async () => {
    let skippedRoutes = 0;
    for (let seed = 0; seed < RUNS; seed++) {
      const objects = new Map(healthyCluster());
      for (const name of [['lab'], ['pooled'], ['lab', 'pooled']][seed % 3]!)
        objects.set(`GatewayClass//${name}`, foreignClass(name));
      const usage = select(objects.values());
      for (const { key, object } of await fc.sample(arbitraryChange(), { seed, numRuns: 60 })) {
        const before = new Map(objects);
        if (object) objects.set(key, object);
        else objects.delete(key);
        select(objects.values(), usage);
        const usedBy = (one: ObjectUsage): boolean[] =>
          [...objects.values()].map((each) => one.matters(each, undefined));
        deepStrictEqual(usedBy(usage), usedBy(select(objects.values())));
        if (before.get(key) === object || usage.matters(before.get(key), object)) continue;
        deepStrictEqual(outcomeOf(objects.values()), outcomeOf(before.values()));
        if (object && isRoute(object)) skippedRoutes++;
      }
    }
    expect(skippedRoutes).to.be.above(RUNS);
  });

  const route = (rule: object, labels = {}): AnyObject =>
    objectFrom(
      k8s.manifest('HTTPRoute', 'x/theirs', { parentRefs: [{ name: 'n1' }], rules: [rule] }, { labels }),
    );
  const selecting = objectFrom(
    k8s.manifest('TricksterCachePolicy', 'x/selecting', {
      targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { cached: 'yes' } }],
    }),
  );
  for (const [what, edited, matters] of [
    ['a path', route({ matches: [{ path: { value: '/a' } }] }), false],
    ['a Service of its own', route({ backendRefs: [{ name: 'theirs', port: 80 }] }), false],
    ['a Service of ours', route({ backendRefs: [{ name: 'n0', port: 80 }] }), true],
    ['a pattern', route({ matches: [{ path: { type: 'RegularExpression', value: '/a+' } }] }), true],
    ['a label that a policy selects', route({}, { cached: 'yes' }), true],
  ] as const)
    it(`${matters ? 'needs a' : 'needs no'} pass if a foreign route gets ${what}`, () => {
      const objects = new Map(healthyCluster()).set('GatewayClass//pooled', foreignClass('pooled'));
      expect(select([...objects.values(), selecting, edited]).matters(route({}), edited)).to.equal(matters);
    });
});
