import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { estimateMemory, MEMORY_COSTS } from '../../../src/options/memory-estimate.js';
import { parseSize } from '../../../src/shared/util/text/size.js';

describe('the sizing rule of the manual', () => {
  const page = readFileSync(new URL('../../../docs/getting-started/production.md', import.meta.url), 'utf8');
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
      .slice(0, -3)
      .map((cells) => cells.slice(0, 2).map((cell) => (parseSize(cell) ?? 0) / 1024));
    expect(costs).to.deep.equal(Object.values(MEMORY_COSTS).map(({ process, worker }) => [process, worker]));
  });

  it('has an example whose result equals the memory estimate', () => {
    const [rules = 0, backends = 0, controls = 0, certificates = 0, patterns = 0] = rows
      .slice(2)
      .map((cells) => Number(cells[2]));
    const { total } = estimateMemory({
      size: { rules, backends, controls, certificates, patterns, usedCaches: ['default'] },
      caches: { default: { maxSizeBytes: 2 ** 29, maxObjectSizeBytes: 0 } },
      workers: 4,
    });
    expect(Number(rows.at(-1)![3])).to.be.closeTo(total, 3);
  });
});
