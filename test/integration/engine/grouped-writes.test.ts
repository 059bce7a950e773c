import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

import { expect } from 'chai';

import { cacheKeyOf } from '../../../src/engine/cache/stores/cache-key.js';
import { createStoreMemory } from '../../../src/engine/cache/stores/shared/create-store-memory.js';
import { SharedStore } from '../../../src/engine/cache/stores/shared/shared-store.js';
import { BodyReference } from '../../../src/engine/cache/tiers/files/body-reference.js';
import { FilesTier } from '../../../src/engine/cache/tiers/files/files-tier.js';
import type { TierAddress } from '../../../src/engine/cache/tiers/lower-tier.js';
import { TierHost } from '../../../src/engine/cache/tiers/tier-host.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { expected, storedOf } from '../../support/engine/cache-store-contract.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

const MIB = 1024 * 1024;
const { writevSync } = fs;

const addressOf = (key: string): TierAddress => ({ key, uri: `http://a.test/${key}` });
const keysOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `k${index}`);
/** Every third body is small enough for a record. */
const bodyOf = (key: string): Buffer => {
  const number = Number(key.slice(1));
  return Buffer.alloc((number % 3 === 0 ? 1_000 : 40_000) + number, `${key} `);
};

describe('objects that reach the disk tier together', () => {
  let folder: TemporaryDirectory;
  let memory: SharedStore;
  let tier: FilesTier;
  let host: TierHost;

  function start(maxSizeBytes = 256 * MIB): void {
    memory = new SharedStore({ memory: createStoreMemory(64 * MIB, 1)!, thread: 0, maxObjectBytes: MIB });
    const options = { folder: folder.path, cache: 'default', maxSizeBytes, logger: createLogger('silent') };
    host = new TierHost({ memory, open: (events) => (tier = new FilesTier(options, events)) });
  }

  function keep(key: string, body = bodyOf(key)): Promise<void> {
    const writer = memory.begin(cacheKeyOf(key), { ...expected(body.length), placement: 'either' })!;
    writer.write(body);
    writer.commit(storedOf(key, body.length, { arrivedAtMs: Date.now() }));
    return host.keep(addressOf(key));
  }

  /** The body as a worker would read it. */
  async function served(key: string): Promise<Buffer | undefined> {
    const [object] = memory.lookup(cacheKeyOf(key));
    const bytes = object && memory.lease(object);
    if (!bytes) return undefined;
    const body =
      object.placement === 'disk'
        ? await tier.use(({ files }) => files.read(new BodyReference(bytes), object.response.length))
        : Buffer.from(bytes);
    memory.release(object);
    expect(body, `the file of ${key}`).to.not.equal(undefined);
    return body;
  }

  async function expectAfterRestart(keys: readonly string[]): Promise<void> {
    await host.close();
    start();
    for (const key of keys) {
      expect(await host.loadFromTier(addressOf(key)), key).to.equal(true);
      expect((await served(key))?.equals(bodyOf(key)), key).to.equal(true);
    }
  }

  function replaceWrite(write: (fd: number, buffers: Buffer[], position: number) => number): void {
    Object.assign(fs, { writevSync: write });
    syncBuiltinESMExports();
  }

  beforeEach(() => {
    folder = new TemporaryDirectory();
  });

  afterEach(async () => {
    replaceWrite(writevSync);
    await host.close();
    folder.remove();
  });

  it('share writes, leave memory, and are found after a restart', async () => {
    start();
    const keys = keysOf(300);
    let writes = 0;
    replaceWrite((...values) => (writes++, writevSync(...values)));
    await Promise.all(keys.map((key) => keep(key)));
    expect(writes).to.be.below(keys.length);
    expect(memory.statistics.bytes).to.be.below(MIB);
    for (const key of keys) expect((await served(key))?.equals(bodyOf(key)), key).to.equal(true);
    await expectAfterRestart(keys);
  });

  it('are complete although the system takes only a part of each write', async () => {
    start();
    replaceWrite((fd, buffers, position) =>
      writevSync(fd, [Buffer.concat(buffers).subarray(0, 30_011)], position),
    );
    await Promise.all(keysOf(20).map((key) => keep(key)));
    await expectAfterRestart(keysOf(20));
  });

  it('leave no reference to a file that a later one of them has evicted', async () => {
    start(2 * MIB);
    const keys = keysOf(300);
    await Promise.all(keys.map((key) => keep(key)));
    expect(tier.usage.evictions).to.be.above(100);
    for (const key of keys) expect((await served(key))?.equals(bodyOf(key)), key).to.not.equal(false);
  });

  it('all lose their older version if the disk is full, and stay in memory', async () => {
    start();
    const keys = keysOf(10);
    await Promise.all(keys.map((key) => keep(key, Buffer.alloc(40_000, 'old'))));
    replaceWrite(() => {
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    });
    await Promise.all(keys.map((key) => keep(key)));
    expect(tier.usage.objects).to.equal(0);
    for (const key of keys) expect((await served(key))?.equals(bodyOf(key)), key).to.equal(true);
    await memory.purge({ by: 'everything', isSoft: false, atMs: Date.now() });
    expect(memory.statistics.bytes, 'no lease is left').to.equal(0);
  });

  it('do not overtake a later removal or purge, and are written before the tier closes', async () => {
    start();
    const write = (key: string): Promise<void> =>
      tier.write(addressOf(key), { bytes: bodyOf(key), usefulMs: 1 });
    await Promise.all([
      write('k1'),
      tier.remove(addressOf('k1')),
      write('k2'),
      tier.purge({ by: 'uri', value: addressOf('k2').uri, isSoft: false, atMs: Date.now() }),
      write('k3'),
      tier.close(),
    ]);
    await host.close();
    start();
    const found = await Promise.all(['k1', 'k2', 'k3'].map((key) => tier.read(addressOf(key))));
    expect(found).to.deep.equal([undefined, undefined, bodyOf('k3')]);
  });
});
