import { expect } from 'chai';

import { MemoryCheck } from '../../../src/app/memory-check.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import type { Options } from '../../../src/options/schema.js';
import type { AccessControl } from '../../../src/shared/ir/access-control.js';
import type { CachePolicy } from '../../../src/shared/ir/cache-policy.js';
import { EMPTY_CONFIGURATION } from '../../../src/shared/ir/proxy-configuration.js';
import { SecretBytes } from '../../../src/shared/util/secret-bytes.js';

const CERTIFICATE = { key: '', chain: '', privateKey: new SecretBytes('') };
const LARGE = { ...EMPTY_CONFIGURATION, certificates: Array.from({ length: 5_000 }, () => CERTIFICATE) };

/** `configured` 0 stands for a node with ten cores. */
function start(configured: number, limitMib = 2048, caches: Options['caches'] = {}) {
  const warnings: unknown[] = [];
  const pool = {
    workers: configured || 10,
    restartWith: (workers: number): Promise<void> => {
      pool.workers = workers;
      return Promise.resolve();
    },
  };
  const check = new MemoryCheck({
    options: { ...parseOptions(`engine: { workers: ${configured} }`, 'test'), caches },
    limitBytes: limitMib * 2 ** 20,
    pool: () => pool,
    logger: { debug: () => undefined, warn: (fields: unknown) => void warnings.push(fields) },
  });
  return { check, pool, warnings };
}

async function fits(workers: number, limitMib?: number): Promise<boolean> {
  const { check } = start(workers, limitMib);
  await check.beforeApply(LARGE);
  return check.problems.length === 0;
}

describe('the memory check', () => {
  it('keeps a worker for each core where that fits, and warns once while a later configuration does not', async () => {
    const { check, pool, warnings } = start(0);
    const problems: number[] = [];
    for (const configuration of [EMPTY_CONFIGURATION, LARGE, LARGE, EMPTY_CONFIGURATION]) {
      await check.beforeApply(configuration);
      problems.push(check.problems.length);
    }
    expect([problems, pool.workers, warnings.length]).to.deep.equal([[0, 1, 1, 0], 10, 1]);
  });

  it('starts the most workers that fit if their number is not set', async () => {
    const { check, pool, warnings } = start(0);
    await check.beforeApply(LARGE);
    expect([await fits(pool.workers), await fits(pool.workers + 1)]).to.deep.equal([true, false]);
    expect([check.problems.length, warnings.length]).to.deep.equal([0, 1]);
  });

  it("keeps an operator's number, and names a number and a limit that fit", async () => {
    const { check, pool } = start(12);
    await check.beforeApply(LARGE);
    const [, workers, limit] = /engine.workers to (\d+), .* (\d+)Mi/
      .exec(check.problems[0]!.fix)!
      .map(Number);
    expect([pool.workers, await fits(workers!), await fits(12, limit)]).to.deep.equal([12, true, true]);
  });

  it('makes room for the inspectors while a firewall is configured', async () => {
    const guarded = {
      ...EMPTY_CONFIGURATION,
      accessControls: [{ type: 'waf', key: 'waf' } as AccessControl],
    };
    const automatic = start(0, 1280);
    await automatic.check.beforeApply(guarded);
    expect([automatic.pool.workers, automatic.check.problems.length]).to.deep.equal([6, 0]);
    const { check } = start(10, 1280);
    await check.beforeApply(guarded);
    expect(check.problems[0]?.cause).to.include('462 for the firewall');
    await check.beforeApply(EMPTY_CONFIGURATION);
    expect(check.problems).to.deep.equal([]);
  });

  for (const [title, cacheName, workers, problems] of [
    ['counts only the caches that routes use', 'small', 10, 0],
    ['starts fewer workers if that makes room for a cache', 'large', 4, 0],
    ['keeps the workers and warns if a cache fits with no number of them', 'huge', 10, 1],
  ] as const)
    it(title, async () => {
      const sized = (mib: number) => ({ maxSizeBytes: mib * 2 ** 20, maxObjectSizeBytes: 0 });
      const { check, pool } = start(0, 2048, { small: sized(512), large: sized(1500), huge: sized(2048) });
      const policies = [
        { handler: 'proxycache', cacheName },
        { handler: 'proxy', cacheName: 'huge' },
      ] as CachePolicy[];
      await check.beforeApply({ ...EMPTY_CONFIGURATION, policies });
      expect([pool.workers, check.problems.length]).to.deep.equal([workers, problems]);
    });
});
