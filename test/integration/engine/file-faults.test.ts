import { rmSync } from 'node:fs';

import { expect } from 'chai';
import { pino } from 'pino';

import { FilesTier } from '../../../src/engine/cache/tiers/files/files-tier.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

const ADDRESS = { key: 'key', uri: 'http://a.test/' };
const BYTES = Buffer.from('a record');

describe('files below memory that cannot be used', () => {
  let folder: TemporaryDirectory;
  let problems: string[];
  let running: FilesTier[];

  beforeEach(() => {
    folder = new TemporaryDirectory();
    problems = [];
    running = [];
  });

  afterEach(async () => {
    for (const tier of running) await tier.close();
    folder.remove();
  });

  function open(path = folder.at('cache')): FilesTier {
    const write = (line: string): void => {
      problems.push((JSON.parse(line) as { msg: string }).msg);
    };
    const tier = new FilesTier(
      {
        folder: path,
        cache: 'default',
        maxSizeBytes: 64 * 1024 * 1024,
        logger: pino({ level: 'warn' }, { write }),
        retryMs: 5,
      },
      { purged: () => undefined, isInMemory: () => false },
    );
    running.push(tier);
    return tier;
  }

  /** Rejects nothing that a cache may be asked. */
  async function expectInUse(tier: FilesTier): Promise<void> {
    await until(async () => {
      await tier.write(ADDRESS, { bytes: BYTES, usefulMs: 60_000 });
      return (await tier.read(ADDRESS))?.equals(BYTES) === true;
    });
  }

  it('are done without and tried again; it is said once', async () => {
    folder.write('cache', 'a file where the folder should be');
    const tier = open();
    for (let i = 0; i < 20; i++) {
      expect(await tier.read(ADDRESS)).to.equal(undefined);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    expect(problems).to.deep.equal(['stored files cannot be used, going on without them']);
    rmSync(folder.at('cache'));
    await expectInUse(tier);
  });

  it('because the system has no place for the folder hold up nothing', () => {
    open('/proc/no/such/folder');
    expect(problems).to.deep.equal(['stored files cannot be used, going on without them']);
  });

  it('because another process has them are taken over when it leaves', async () => {
    const first = open();
    await expectInUse(first);
    const second = open();
    expect(problems).to.deep.equal(['another process uses these files, going on without them']);
    expect(await second.read(ADDRESS)).to.equal(undefined);
    await first.close();
    await until(async () => (await second.read(ADDRESS))?.equals(BYTES) === true);
  });

  it('because they are damaged are made anew', async () => {
    folder.write('cache/default.v1.db', 'nonsense '.repeat(10_000));
    const tier = open();
    expect(problems).to.deep.equal(['stored files are damaged, starting with none']);
    await expectInUse(tier);
  });
});
