import { existsSync, readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { gunzipSync } from 'node:zlib';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Purge } from '../../../src/engine/cache/stores/purge.js';
import { FilesTier } from '../../../src/engine/cache/tiers/files/files-tier.js';
import { FileVerifier } from '../../../src/engine/cache/tiers/files/checksums.js';
import { FILE_VERSION } from '../../../src/engine/cache/tiers/files/disk-index.js';
import { DiskStore, type FileObject } from '../../../src/engine/cache/tiers/files/disk-store.js';
import { REDIS_VERSION } from '../../../src/engine/cache/tiers/redis/redis-keys.js';
import { RedisTier } from '../../../src/engine/cache/tiers/redis/redis-tier.js';
import type { BackingEvents } from '../../../src/engine/cache/tiers/tier-backing.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { SAMPLE_RESPONSE, WRITTEN_RECORDS } from '../../support/engine/stored-samples.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

const logger = createLogger('silent');
const ADDRESS = { key: 'key', uri: 'https://a.test/path?query' };
const RECORD = Buffer.from(WRITTEN_RECORDS[1] ?? '', 'base64');
const PURGE: Purge = {
  by: 'tag',
  value: 'blue',
  isSoft: true,
  namespace: 'shop',
  atMs: 1_700_000_000_000,
};

/** Keeps what a tier tells of purges. */
function listen(): { readonly purges: Purge[]; readonly events: BackingEvents } {
  const purges: Purge[] = [];
  return { purges, events: { purged: (purge) => purges.push(purge), isInMemory: () => false } };
}

describe('stored data (whoever changes it raises the version, and lists it in stored-data.md)', () => {
  describe('files of version 1', () => {
    const folder = new TemporaryDirectory();
    const sample = gunzipSync(readFileSync(new URL('../../support/engine/stored-v1.db.gz', import.meta.url)));

    after(() => {
      folder.remove();
    });

    const open = (name: string, events: BackingEvents): FilesTier =>
      new FilesTier(
        { folder: folder.at(name), cache: 'default', maxSizeBytes: 64 * 1024 * 1024, logger },
        events,
      );

    it('are read: an object and a purge', async () => {
      folder.write('old/default.v1.db', sample);
      const { purges, events } = listen();
      const tier = open('old', events);
      expect(tier.usage.objects).to.equal(1);
      expect(await tier.read(ADDRESS)).to.deep.equal(RECORD);
      expect(purges).to.deep.equal([PURGE]);
      await tier.close();
    });

    it('move to version 2 with their purges', async () => {
      folder.write('moved/default.v1.db', sample);
      const first = open('moved', listen().events);
      await until(() => !existsSync(folder.at('moved/default.v1.db')));
      await first.close();
      const { purges, events } = listen();
      const second = open('moved', events);
      expect([second.usage.objects, await second.read(ADDRESS), purges]).to.deep.equal([1, RECORD, [PURGE]]);
      await second.close();
    });

    it('are not moved while an earlier release uses them', async () => {
      folder.write('locked/default.v1.db', sample);
      const earlier = new DatabaseSync(folder.at('locked/default.v1.db'));
      earlier.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN IMMEDIATE; COMMIT');
      const tier = open('locked', listen().events);
      expect(tier.problem).to.contain('another process');
      earlier.close();
      await until(async () => (await tier.read(ADDRESS))?.equals(RECORD) === true);
      await tier.close();
    });

    it('replace the files of version 2 after a rollback, whose purges those have missed', async () => {
      const other = { key: 'other', uri: 'https://a.test/other' };
      const before = open('rollback', listen().events);
      await before.write(other, { bytes: RECORD, usefulMs: 60_000 });
      await before.close();
      folder.write('rollback/default.v1.db', sample);
      const after = open('rollback', listen().events);
      expect([await after.read(other), await after.read(ADDRESS)]).to.deep.equal([undefined, RECORD]);
      await after.close();
    });
  });

  describe('files of version 2', () => {
    const folder = new TemporaryDirectory();

    after(() => {
      folder.remove();
    });

    it('are read: a record, a body in a segment, a body in a file of its own, and a purge', async () => {
      expect(FILE_VERSION).to.equal(2);
      const sample = gunzipSync(
        readFileSync(new URL('../../support/engine/stored-v2.json.gz', import.meta.url)),
      );
      for (const [name, content] of Object.entries(JSON.parse(sample.toString()) as Record<string, string>))
        folder.write(`default.v2/${name}`, Buffer.from(content, 'base64'));
      const users = { isOpen: () => false, isInUse: () => false, withdraw: () => undefined };
      const store = new DiskStore({ base: folder.at('default'), maxBytes: 64 * 1024 * 1024, users });
      expect(store.start()).to.deep.equal([PURGE]);
      expect(store.read(ADDRESS)).to.deep.equal(RECORD);
      const find = (key: string) => store.find({ ...ADDRESS, key }) as FileObject | undefined;
      for (const key of ['in segment', 'own file']) {
        const found = find(key);
        expect(found?.response, key).to.deep.equal(SAMPLE_RESPONSE);
        expect(found && String(store.files.read(found.location, 4)), key).to.equal('body');
      }
      const unverified = find('own file')?.unverified;
      expect(unverified && (await new FileVerifier().verify(unverified, () => undefined))).to.equal(true);
      store.close();
    });
  });

  describeWithRedis('keys of Redis of version 1', () => {
    const KEY = 'trickster:1:default:Fg2lMKoa5cN9syx8w20KVJ';
    const FIELD = 'LHDhK3oGRvkiefQnx7OOcz';
    const STREAM = 'trickster:1:default:purges';
    let server: RedisServer | undefined;
    let client: Redis | undefined;

    before(async () => {
      server = await RedisServer.start();
      client = new Redis(server.port, '127.0.0.1');
    });

    after(async () => {
      client?.disconnect();
      await server?.stop();
    });

    it('are read, and written: an object, a series, a purge and a purge by URL', async () => {
      if (!server || !client) throw new Error('there is no Redis');
      expect(REDIS_VERSION).to.equal(1);
      await client.hset(KEY, FIELD, RECORD);
      await client.xadd(STREAM, '*', 'purge', JSON.stringify({ from: 'another replica', purge: PURGE }));
      const { purges, events } = listen();
      const tier = new RedisTier(
        {
          provider: 'redis',
          client: 'standard',
          endpoints: [{ host: '127.0.0.1', port: server.port }],
          db: 0,
          keyPrefix: 'trickster',
          readTimeoutMs: 250,
          writeTimeoutMs: 3_000,
          connectTimeoutMs: 5_000,
          retry: { minMs: 10, maxMs: 100 },
          cache: 'default',
          logger,
        },
        events,
      );
      await until(async () => (await tier.read(ADDRESS).catch(() => undefined))?.equals(RECORD) === true);
      expect(purges).to.deep.equal([PURGE]);
      await tier.remove(ADDRESS);
      expect(await client.hlen(KEY)).to.equal(0);
      await tier.write(ADDRESS, { bytes: RECORD, usefulMs: 60_000 });
      expect(await client.hgetBuffer(KEY, FIELD)).to.deep.equal(RECORD);
      await tier.purge(PURGE);
      const [, last] = await client.xrange(STREAM, '-', '+');
      expect(last?.[1][0]).to.equal('purge');
      expect(JSON.parse(last?.[1][1] ?? '')).to.deep.include({ purge: PURGE });

      const series = { ...ADDRESS, key: 'series:sample' };
      const seriesKey = 'trickster:1:default:series:niYeSN0mB7moaHrAXskFIo';
      const value = Buffer.concat([Buffer.from('0123456789abcdef'), RECORD]);
      await client.hset(KEY, 'series:generation', '0123456789abcdef');
      await client.set(seriesKey, value);
      expect(await tier.read(series)).to.deep.equal(RECORD);
      await client.del(seriesKey);
      await tier.write(series, { bytes: RECORD, usefulMs: 60_000 });
      expect(await client.getBuffer(seriesKey)).to.deep.equal(value);

      const byUrl: Purge = { by: 'uri', value: ADDRESS.uri, isSoft: false, atMs: 1 };
      await tier.purge(byUrl);
      const [entry] = await client.xrange('trickster:1:default:url-purges', '-', '+');
      expect(JSON.parse(entry?.[1][1] ?? '')).to.deep.include({ digest: KEY.slice(-22), purge: byUrl });
      expect(await tier.read(series), 'deleting the hash is enough').to.equal(undefined);
      await tier.close();
    });
  });
});
