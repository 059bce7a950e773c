import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

import { expect } from 'chai';
import { pino } from 'pino';

import { FilesTier } from '../../../src/engine/cache/tiers/files/files-tier.js';
import { DiskStore } from '../../../src/engine/cache/tiers/files/disk-store.js';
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

  /** Rejects nothing that a cache may be queried. */
  async function expectInUse(tier: FilesTier): Promise<void> {
    await until(async () => {
      await tier.write(ADDRESS, { bytes: BYTES, usefulMs: 60_000 });
      return (await tier.read(ADDRESS))?.equals(BYTES) === true;
    });
  }

  it('are done without and tried again; it is reported once', async () => {
    folder.write('cache', 'a file where the folder should be');
    const tier = open();
    for (let i = 0; i < 20; i++) {
      expect(await tier.read(ADDRESS)).to.equal(undefined);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    expect(problems).to.deep.equal(['the cache file cannot be opened, continuing without it']);
    rmSync(folder.at('cache'));
    await expectInUse(tier);
  });

  it('because the system has no room for the folder hold up nothing', () => {
    open('/proc/no/such/folder');
    expect(problems).to.deep.equal(['the cache file cannot be opened, continuing without it']);
  });

  it('because another process has them are taken over when it leaves', async () => {
    const first = open();
    await expectInUse(first);
    const second = open();
    expect(problems).to.deep.equal(['another process uses the cache file, continuing without it']);
    expect(await second.read(ADDRESS)).to.equal(undefined);
    await first.close();
    await until(async () => (await second.read(ADDRESS))?.equals(BYTES) === true);
  });

  it('because another process has them get the purges of the one that is locked out', async () => {
    const owner = open();
    await expectInUse(owner);
    const second = open();
    await second.purge({ by: 'uri', value: ADDRESS.uri, isSoft: false, atMs: Date.now() });
    await second.close();
    await until(async () => (await owner.read(ADDRESS)) === undefined);
  });

  it('because their folder was deleted are created again, and survive a restart', async () => {
    const first = open();
    await expectInUse(first);
    rmSync(folder.at('cache'), { recursive: true });
    await until(() => existsSync(folder.at('cache/default.v2/index.db')));
    await expectInUse(first);
    await first.close();
    expect(await open().read(ADDRESS)).to.deep.equal(BYTES);
    expect(problems).to.deep.equal(['the cache file was deleted, creating it again']);
  });

  it('because the disk is full lose the older version of what could not be written', async () => {
    const first = open();
    const other = { key: 'other', uri: 'http://a.test/other' };
    await expectInUse(first);
    await first.write(other, { bytes: BYTES, usefulMs: 60_000 });
    const original = Object.getOwnPropertyDescriptor(DiskStore.prototype, 'writeAll')!;
    DiskStore.prototype.writeAll = () => {
      throw Object.assign(new Error('database or disk is full'), { errcode: 13 });
    };
    const failure: unknown = await first
      .write(ADDRESS, { bytes: Buffer.from('newer'), usefulMs: 60_000 })
      .catch((error: unknown) => error);
    Object.defineProperty(DiskStore.prototype, 'writeAll', original);
    expect(failure).to.be.an('error');
    expect(first.problem).to.contain('no space left');
    await first.close();
    const second = open();
    expect([await second.read(ADDRESS), await second.read(other)]).to.deep.equal([undefined, BYTES]);
  });

  it('for a while lose the older version of what changed meanwhile', async () => {
    const first = open();
    await expectInUse(first);
    const second = open();
    await second.write(ADDRESS, { bytes: Buffer.from('newer'), usefulMs: 60_000 });
    await first.close();
    await until(() => second.problem === undefined);
    expect(await second.read(ADDRESS)).to.equal(undefined);
  });

  it('because any bit of a stored purge has changed are dropped with their objects', async () => {
    const first = open();
    await expectInUse(first);
    await first.purge({ by: 'tag', value: 'marker', isSoft: false, atMs: 1_700_000_000_000 });
    expect(statSync(folder.at('cache/default.v2/index.db-wal')).size, 'nothing depends on the log').to.equal(
      0,
    );
    await first.close();
    const intact = readFileSync(folder.at('cache/default.v2/index.db'));
    const row = intact.lastIndexOf(
      '{"by":"tag"',
      intact.indexOf('{"by":"tag","value":"marker","isSoft":false,"atMs"') - 1,
    );
    for (let at = row; at < row + 112; at += 5) {
      const damaged = Buffer.from(intact);
      damaged[at] = damaged[at]! ^ 1;
      writeFileSync(folder.at('cache/default.v2/index.db'), damaged);
      const tier = open();
      expect(tier.problem, `byte ${at - row}`).to.contain('damaged');
      expect(await tier.read(ADDRESS)).to.equal(undefined);
      await tier.close();
    }
  });

  it('because their index by URL is damaged do not serve what a purge could not find', async () => {
    const first = open();
    await expectInUse(first);
    await first.close();
    const path = folder.at('cache/default.v2/index.db');
    const database = new DatabaseSync(path);
    const index = database.prepare("SELECT rootpage FROM sqlite_master WHERE name = 'objects_by_uri'").get();
    database.close();
    const bytes = readFileSync(path);
    const lastOfHash = Number(index?.['rootpage']) * 4096 - 1;
    bytes[lastOfHash] = bytes[lastOfHash]! ^ 1;
    writeFileSync(path, bytes);
    const second = open();
    await second.purge({ by: 'uri', value: ADDRESS.uri, isSoft: false, atMs: Date.now() });
    expect(await second.read(ADDRESS)).to.equal(undefined);
  });

  it('because they are damaged are made anew', async () => {
    folder.write('cache/default.v2/index.db', 'nonsense '.repeat(10_000));
    const tier = open();
    expect(problems).to.deep.equal(['the cache file is damaged, starting with an empty one']);
    await expectInUse(tier);
  });
});
