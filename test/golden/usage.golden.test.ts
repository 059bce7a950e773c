import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { ObjectUsage } from '../../src/control-plane/aggregation/object-usage.js';
import { withForeignPolicies } from '../../src/control-plane/apis/cluster-snapshot.js';
import { clusterFrom } from '../support/translation/cluster.js';
import { testSettings } from '../support/translation/settings.js';
import { printCase, readCase, runCase } from './golden-case.js';

const folder = new URL('./testdata/', import.meta.url);

describe('objects that count as unused', () => {
  it('have no effect on any golden case', () => {
    let compared = 0;
    for (const file of readdirSync(folder).filter((name) => name.endsWith('.in.yaml'))) {
      const one = readCase(readFileSync(new URL(file, folder), 'utf8'));
      const usage = new ObjectUsage({
        options: () => [one.options, 'infra/edge'],
        requestConfigMaps: () => undefined,
        hasOwnStatus: () => false,
      });
      usage.select(withForeignPolicies(clusterFrom(one.objects), one.foreignPolicies), [], testSettings());
      const used = one.objects.filter((object) => usage.matters(object, undefined));
      if (used.length === one.objects.length) continue;
      compared++;
      expect(printCase(runCase(one, used)), file).to.equal(printCase(runCase(one, one.objects)));
    }
    expect(compared).to.be.above(0);
  });
});
