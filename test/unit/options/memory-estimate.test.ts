import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { defaultCacheBytes } from '../../../src/options/default-sizes.js';
import {
  estimateMemory,
  findMemoryShortage,
  FIREWALL_COSTS,
  inspectorsOf,
  MEMORY_COSTS,
  type MemoryDemand,
  withoutFirewall,
  workersToStart,
} from '../../../src/options/memory-estimate.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { parseSize } from '../../../src/shared/util/text/size.js';

const { historyBytes } = parseOptions('{}', 'test').management;

describe('the sizing rule of the manual', () => {
  const page = readFileSync(new URL('../../../docs/reference/sizing.md', import.meta.url), 'utf8');
  const rows = /^\| For \| Once [^]*?\n\n/m
    .exec(page)![0]
    .trim()
    .split('\n')
    .slice(2)
    .map((line) =>
      line
        .split('|')
        .slice(2)
        .map((cell) => cell.replaceAll(/[ ,*]/g, '')),
    );

  it('lists the same costs as the memory estimate', () => {
    const costs = rows
      .filter(([once]) => once?.endsWith('size') !== true)
      .slice(0, -2)
      .map((cells) => cells.slice(0, 2).map((cell) => (parseSize(cell) ?? 0) / 1024));
    expect(costs).to.deep.equal(Object.values(MEMORY_COSTS).map(({ process, worker }) => [process, worker]));
  });

  it('has an example whose result equals the memory estimate', () => {
    const [rules = 0, locations = 0, routes = 0, backends = 0, controls = 0, certificates = 0, patterns = 0] =
      rows.slice(3).map((cells) => Number(cells[2]));
    const { total } = estimateMemory({
      size: {
        rules,
        locations,
        routes,
        backends,
        controls,
        certificates,
        patterns,
        usedCaches: ['default'],
        hasFirewall: false,
      },
      caches: { default: { maxSizeBytes: 2 ** 29, maxObjectSizeBytes: 0 } },
      historyBytes,
      workers: 4,
      inspectors: { count: 10, isDefault: true },
    });
    expect(Number(rows.at(-1)![3])).to.be.closeTo(total, 3);
  });

  it('leaves an eighth of the memory free in each ready size, with a full cache', () => {
    const production = readFileSync('docs/getting-started/production.md', 'utf8').replaceAll(',', '');
    const sizes = [...production.matchAll(/^\| (\w+) \| \d+ \| (\d+) \| \w+ \| (\d+Gi) \| (\d+) \|$/gm)];
    expect(sizes).to.have.length(3);
    for (const [, name, ingresses, limit = '', workers] of sizes) {
      const [count, cores, memoryBytes] = [Number(ingresses), Number(workers), parseSize(limit)!];
      const counts = {
        rules: 6 * count,
        routes: 2 * count,
        backends: count,
        controls: 3 * count,
        certificates: count,
      };
      const { total } = estimateMemory({
        size: { ...counts, locations: 0, patterns: 3, usedCaches: ['default'], hasFirewall: false },
        caches: {
          default: { maxSizeBytes: defaultCacheBytes({ cores, memoryBytes }), maxObjectSizeBytes: 0 },
        },
        historyBytes,
        workers: cores,
        inspectors: { count: 10, isDefault: true },
      });
      expect(total + 50 * cores, name).to.be.below((memoryBytes / 2 ** 20) * (7 / 8));
    }
  });
});

describe('the memory estimate with a firewall', () => {
  const MIB = 2 ** 20;
  const { engine } = parseOptions('{}', 'test');
  const site = fc.record({
    limitMib: fc.integer({ min: 128, max: 6_000 }),
    workers: fc.integer({ min: 1, max: 32 }),
    certificates: fc.nat(5_000),
    cacheMib: fc.option(fc.nat(4_000), { nil: undefined }),
  });
  type Site = typeof site extends fc.Arbitrary<infer T> ? T : never;

  function demandOf({ limitMib, workers, certificates, cacheMib }: Site): MemoryDemand {
    const limits = { cores: workers, memoryBytes: limitMib * MIB };
    const maxSizeBytes = cacheMib === undefined ? defaultCacheBytes(limits) : cacheMib * MIB;
    const counts = { rules: 0, locations: 0, routes: 0, backends: 0, controls: 1, certificates, patterns: 0 };
    return {
      size: { ...counts, usedCaches: ['default'], hasFirewall: true },
      caches: { default: { maxSizeBytes, maxObjectSizeBytes: 0 } },
      historyBytes,
      workers,
      inspectors: inspectorsOf(engine, limits, workers),
    };
  }

  it("has the costs and the example of the firewall's guide", () => {
    const guide = readFileSync(new URL('../../../docs/guides/waf.md', import.meta.url), 'utf8');
    const { firewall } = estimateMemory(
      demandOf({ limitMib: 2048, workers: 4, certificates: 0, cacheMib: 0 }),
    );
    expect(guide).to.include(`${FIREWALL_COSTS.inspector} MiB for each inspector`);
    expect(guide).to.include(`${FIREWALL_COSTS.upload} MiB more`);
    expect(guide).to.include(`${firewall} MiB in a pod with 2 GiB and four cores`);
  });

  it('never starts more workers than without it', async () => {
    await fc.assert(
      fc.property(site, (given) => {
        const start = (demand: MemoryDemand): number => workersToStart(demand, given.limitMib * MIB, engine);
        expect(start(demandOf(given))).to.be.within(1, start(withoutFirewall(demandOf(given))));
      }),
      { examples: [[{ limitMib: 2048, workers: 10, certificates: 0, cacheMib: 1500 }]] },
    );
  });

  it('recommends a limit that also fits the further inspectors which that limit allows', async () => {
    await fc.assert(
      fc.property(site, (given) => {
        const shortage = findMemoryShortage(demandOf(given), given.limitMib * MIB);
        fc.pre(shortage !== undefined);
        const limitMib = Number(/(\d+)Mi\.$/.exec(shortage.fix)?.[1]);
        expect(estimateMemory(demandOf({ ...given, limitMib })).total).to.be.at.most(limitMib);
      }),
    );
  });
});
