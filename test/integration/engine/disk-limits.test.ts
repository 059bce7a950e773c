import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';

import { expect } from 'chai';

import { DiskStore } from '../../../src/engine/cache/tiers/files/disk-store.js';
import { FilesTier } from '../../../src/engine/cache/tiers/files/files-tier.js';
import type { TierAddress } from '../../../src/engine/cache/tiers/lower-tier.js';
import { encodeRecord } from '../../../src/engine/cache/tiers/record.js';
import { hasEpoll } from '../../../src/engine/transport/epoll/system-calls.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { fnv1a } from '../../../src/shared/util/hash.js';
import { storedOf } from '../../support/engine/cache-store-contract.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';
import { skipWithout } from '../../support/prerequisites.js';

const MIB = 1024 * 1024;
const NO_USERS = { isOpen: () => false, isInUse: () => false, withdraw: () => undefined };

const addressOf = (key: string): TierAddress => ({ key, uri: `http://a.test/${key}` });
const recordOf = (key: string, length: number): Buffer =>
  encodeRecord(key, { response: storedOf(key, length), body: Buffer.alloc(length, `${key} `) });

describe('the disk tier at its limits', function () {
  this.timeout(120_000);
  let folder: TemporaryDirectory;

  beforeEach(() => {
    folder = new TemporaryDirectory();
  });

  afterEach(() => {
    folder.remove();
  });

  /** As `du` counts. */
  const usedBytes = (): number =>
    readdirSync(folder.path, { recursive: true, encoding: 'utf8' }).reduce(
      (sum, name) => sum + statSync(folder.at(name)).blocks * 512,
      0,
    );

  /** Adds records of many sizes to the sample of format 1 until it has the given size. */
  function writeFormat1(bytes: number): ReadonlyMap<string, Buffer> {
    const sample = gunzipSync(readFileSync(new URL('../../support/engine/stored-v1.db.gz', import.meta.url)));
    const database = new DatabaseSync(folder.write('default.v1.db', sample));
    const records = new Map<string, Buffer>();
    const size = database.prepare(
      'SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size',
    );
    database.exec('BEGIN');
    for (let id = 100; Number(size.get()?.['bytes']) < bytes; id++) {
      const { key, uri } = addressOf(`old${id}`);
      const record = recordOf(key, [500, 3_000, 20_000, 150_000][id % 4]!);
      records.set(key, record);
      database.prepare('INSERT INTO objects VALUES (?, ?, ?, ?)').run(id, key, fnv1a(uri), id);
      database.prepare('INSERT INTO records VALUES (?, ?)').run(id, record);
    }
    database.exec('COMMIT');
    database.close();
    return records;
  }

  // The earlier release fills up to 75% of a limit of this size, and nearly all of a large one.
  for (const [share, keptShare] of [
    [0.75, 1],
    [0.97, 0.8],
  ] as const) {
    it(`stays within its size while a file of format 1 with ${100 * share}% of it is migrated`, function () {
      if (!hasEpoll()) skipWithout(this, 'Linux with epoll');
      const maxBytes = 32 * MIB;
      const records = writeFormat1(share * maxBytes);
      const start = (): DiskStore => {
        const store = new DiskStore({ base: folder.at('default'), maxBytes, users: NO_USERS });
        store.start();
        return store;
      };
      let store = start();
      for (let moved = 0; store.isMigrating; moved++) {
        store.migrate();
        if (moved % 10 === 0) store.write(addressOf(`new${moved}`), recordOf(`new${moved}`, 10_000));
        expect(usedBytes(), `after ${moved} records`).to.be.at.most(maxBytes);
        if (moved !== 200) continue;
        store.close();
        store = start();
      }
      const kept = [...records].filter(([key, record]) => store.read(addressOf(key))?.equals(record));
      store.close();
      expect(kept.length).to.be.at.least(keptShare * records.size);
    });
  }

  it('evicts nothing for a download that does not fit beside an evicted file that a client still reads', () => {
    const reading = new Set<number>();
    const users = { ...NO_USERS, isOpen: (file: number) => reading.has(file) };
    const store = new DiskStore({ base: folder.at('default'), maxBytes: 32 * MIB, users });
    store.start();
    const file = store.files.reserve(20 * MIB)!;
    reading.add(file);
    writeFileSync(store.files.pathOf(file), Buffer.alloc(20 * MIB));
    store.files.finish(file, Buffer.alloc(80));
    store.link(addressOf('large'), storedOf('large', 20 * MIB), { file, offset: 0 });
    const linkedAtMs = Date.now();
    while (Date.now() === linkedAtMs);
    for (let index = 0; index < 50; index++)
      store.write(addressOf(`${index}`), recordOf(`${index}`, 100_000));
    expect(store.files.reserve(20 * MIB)).to.equal(undefined);
    expect(store.files.reserve(20 * MIB)).to.equal(undefined);
    expect(store.objects).to.equal(50);
    reading.clear();
    expect(store.files.reserve(20 * MIB)).to.be.a('number');
    store.close();
  });

  it('admits downloads by their announced lengths, so that they do not fail each other halfway', () => {
    const users = { ...NO_USERS, isOpen: () => true };
    const store = new DiskStore({ base: folder.at('default'), maxBytes: 32 * MIB, users });
    store.start();
    const file = store.files.reserve(0, undefined, 20 * MIB)!;
    expect(store.files.reserve(0, undefined, 20 * MIB)).to.equal(undefined);
    expect(store.files.reserve(20 * MIB, file, 20 * MIB)).to.equal(file);
    store.close();
  });

  it('has workers close a file of a directory that was deleted', () => {
    const withdrawn: number[] = [];
    const users = { ...NO_USERS, withdraw: (file: number) => void withdrawn.push(file) };
    const options = { base: folder.at('default'), maxBytes: 32 * MIB, users };
    const before = new DiskStore(options);
    const file = before.files.reserve(MIB)!;
    before.close();
    rmSync(folder.at('default.v2'), { recursive: true });
    const after = new DiskStore(options);
    expect([after.files.inspect(file), withdrawn]).to.deep.equal([false, [file]]);
    after.close();
  });

  it('counts the files of a deleted directory until workers have closed them', () => {
    const reading = new Map([[1, 20 * MIB]]);
    const users = { ...NO_USERS, isOpen: (file: number) => reading.has(file), openSizes: () => reading };
    const store = new DiskStore({ base: folder.at('default'), maxBytes: 32 * MIB, users });
    store.start();
    for (let index = 0; index < 200; index++)
      store.write(addressOf(`${index}`), recordOf(`${index}`, 100_000));
    expect(usedBytes()).to.be.within(4 * MIB, 12 * MIB);
    expect(store.files.reserve(20 * MIB)).to.equal(undefined);
    reading.clear();
    expect(store.files.reserve(20 * MIB)).to.be.a('number');
    store.close();
  });

  it('does not bring back a purged object that was being moved when the disk failed', async () => {
    const tier = new FilesTier(
      { folder: folder.path, cache: 'default', maxSizeBytes: 4 * MIB, logger: createLogger('silent') },
      { purged: () => undefined, isInMemory: (key) => key === 'hot' },
    );
    const write = (key: string): Promise<void> =>
      tier.write(addressOf(key), { bytes: recordOf(key, 10_000), usefulMs: 60_000 });
    await write('hot');
    for (let index = 0; index < 20; index++) await write(`${index}`);
    const failing = tier.use(({ files }) => {
      files.makeRoom(4 * MIB);
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    });
    expect(await failing.catch(() => 'failed')).to.equal('failed');
    await tier.purge({ by: 'uri', value: addressOf('hot').uri, isSoft: false, atMs: Date.now() });
    await write('later');
    expect(await tier.read(addressOf('hot'))).to.equal(undefined);
    await tier.close();
  });

  it('sends the whole download to its first client although the file is deleted before the first byte', async () => {
    const body = 'a download '.repeat(300_000);
    const mayContinue = Promise.withResolvers<undefined>();
    const pool = new CachingPool({
      workers: 1,
      tier: {
        provider: 'filesystem',
        folder: folder.at('cache'),
        maxSizeBytes: 64 * MIB,
        readTimeoutMs: 5_000,
      },
      origin: (_, response) => {
        response
          .writeHead(200, { 'cache-control': 'max-age=600', 'content-length': body.length })
          .flushHeaders();
        void mayContinue.promise.then(() => response.end(body));
      },
    });
    await pool.start();
    try {
      await until(() => pool.pool.caches().some(({ provider }) => provider === 'filesystem'));
      const download = pool.sendRequest('/download');
      const directory = folder.at('cache/default.v2');
      const fileOf = (): string | undefined =>
        readdirSync(directory).find((name) => !name.startsWith('index.db'));
      await until(() => fileOf() !== undefined);
      // The body must arrive whenever the file is deleted. The pause lets the worker open it for writing first.
      await pause(200);
      rmSync(join(directory, fileOf()!));
      mayContinue.resolve(undefined);
      expect((await download).body === body).to.equal(true);
    } finally {
      await pool.close();
    }
  });

  /** Opening a named pipe blocks until its other end is opened, like an operation on a disk that hangs. */
  describe('when the disk hangs', () => {
    let pool: CachingPool;
    const bodyOf = (path: string): string => path.padEnd(Number(path.split('/')[1]), '.');

    async function start(): Promise<void> {
      pool = new CachingPool({
        workers: 1,
        tier: {
          provider: 'filesystem',
          folder: folder.at('cache'),
          maxSizeBytes: 64 * MIB,
          readTimeoutMs: 500,
        },
        origin: ({ url = '' }, response) => {
          response.setHeader('cache-control', 'max-age=600').end(bodyOf(url));
        },
      });
      await pool.start();
    }

    /** Checks the body, and returns `Cache-Status`. */
    async function get(path: string): Promise<string> {
      const { body, headers } = await pool.sendRequest(path);
      expect(body === bodyOf(path), path).to.equal(true);
      return String(headers['cache-status']);
    }

    async function expectServing(): Promise<void> {
      expect(await get('/100000/on-disk')).to.contain('miss');
      expect(await get('/100/in-memory')).to.contain('hit');
      expect(await get('/100/new')).to.contain('miss');
    }

    const unblock = (pipe: string): number => openSync(pipe, constants.O_RDWR);
    const objects = (): number | undefined =>
      pool.pool.caches().find(({ provider }) => provider === 'filesystem')?.usage.objects;

    beforeEach(async () => {
      await start();
      await until(() => objects() === 0);
      await get('/100000/on-disk');
      await until(() => objects() === 1);
      await pool.pool.drain(1_000);
      await pool.close();
      await start();
      await until(() => objects() === 1);
      await get('/100/in-memory');
    });

    afterEach(() => pool.close());

    it("a worker keeps serving while the tier's thread is blocked", async () => {
      const directory = folder.at('cache/default.v2');
      const paths = readdirSync(directory).map((name) => join(directory, name));
      const segment = paths.find((path) => !path.includes('index.db') && statSync(path).size === 100_000)!;
      rmSync(segment);
      execFileSync('mkfifo', [segment]);
      let writer: number;
      try {
        await expectServing();
      } finally {
        writer = unblock(segment);
      }
      await pool.close();
      closeSync(writer);
    });

    it('a worker keeps serving while its own operations on files are blocked, and a download continues afterwards', async () => {
      mkdirSync(folder.at('pipes'));
      const pipe = folder.at('pipes/pipe');
      execFileSync('mkfifo', [pipe]);
      // All threads of a process share one thread pool.
      const threads = Number(process.env['UV_THREADPOOL_SIZE'] ?? '4');
      const blocked = Array.from({ length: threads }, () => open(pipe, 'r'));
      const download = get('/5000000/download');
      try {
        await expectServing();
      } finally {
        const writer = unblock(pipe);
        for (const handle of await Promise.all(blocked)) await handle.close();
        closeSync(writer);
      }
      expect(await download).to.contain('miss');
    });
  });
});
