import { expect } from 'chai';
import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import {
  configurationDelta,
  splitDelta,
} from '../../../../src/engine/runtime/data-plane/configuration-delta.js';
import { ConfigurationTables } from '../../../../src/engine/runtime/data-plane/configuration-tables.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import { createTranslator, translate } from '../../../../src/control-plane/translation/translate.js';
import { sortedBy } from '../../../../src/shared/util/collections/collections.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { healthyCluster } from '../../../support/translation/random-cluster.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';

function routeWithService(name: string, value: string): readonly AnyObject[] {
  const rules = [{ matches: [{ path: { value } }], backendRefs: [{ name, port: 80 }] }];
  return [
    objectFrom(k8s.service(`x/${name}`)),
    objectFrom(k8s.httpRoute(`x/${name}`, 'n0', rules, { hostnames: [`${name}.x.test`] })),
  ];
}

/** First route, how many, and their path; without one they go. */
const EDITS: readonly (readonly [number, number, string?])[] = [
  [0, 600, '/'],
  [7, 1, '/a'],
  [600, 3, '/'],
  [100, 5],
  [300, 400, '/b'],
  [0, 450],
  [0, 7, '/c'],
  [7, 7, '/c'],
  [0, 700],
];

describe('hundreds of routes, whose lists have chunks and whose deltas have parts', function () {
  this.timeout(60_000);

  it('are translated step by step as they are anew, and reach a worker whole', () => {
    const translator = createTranslator(testSettings(), fakeLibraries());
    const objects = new Map<number, readonly AnyObject[]>([[-1, [...healthyCluster().values()]]]);
    let [serving, tables, mostParts] = [EMPTY_CONFIGURATION, new ConfigurationTables(undefined, {}), 0];
    for (const [first, count, path] of EDITS) {
      for (let index = first; index < first + count; index++)
        objects.set(index, path === undefined ? [] : routeWithService(`r${index}`, path));
      const input = testInput(clusterFrom([...objects.values()].flat()));
      const translation = translator(input);
      const anew = translate(testSettings(), fakeLibraries(), input);
      expect(JSON.parse(JSON.stringify(translation))).to.deep.equal(JSON.parse(JSON.stringify(anew)));
      const parts = splitDelta(configurationDelta(serving, translation.configuration));
      for (const part of parts) tables = new ConfigurationTables(tables, structuredClone(part));
      [serving, mostParts] = [translation.configuration, Math.max(mostParts, parts.length)];
      for (const section of ['listeners', 'routes', 'virtualHosts', 'upstreams'] as const)
        expect(sortedBy<{ key: string }>(tables[section].values(), ({ key }) => key)).to.deep.equal([
          ...serving[section],
        ]);
    }
    expect(mostParts).to.be.above(18);
  });
});
