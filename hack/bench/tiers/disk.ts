/** What the size of the disk tier and the size of one object cost in memory and at a restart. */
import assert from 'node:assert/strict';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';

import { DiskStore, folderOf } from '../../../src/engine/cache/tiers/files/disk-store.js';
import { decodeRecord, encodeRecord } from '../../../src/engine/cache/tiers/record.js';
import { until } from '../../../test/support/until.js';
import { Gateway } from '../../apps/support/gateway.js';
import type { TestRun } from '../../apps/support/test-run.js';
import { mostResidentBytes, residentBytes } from '../process-meter.js';
import { cachedBackend, isHit, send } from './cached-backend.js';

const MIB = 1024 * 1024;
const MAX_BYTES = 8 * 1024 * MIB;
const OBJECT_COUNTS = [100_000, 1_000_000];
const HITS = 10_000;
const DOWNLOAD_BYTES = [500e6, 5e9];
const FAST_CLIENTS = 3;
const BLOCK_BYTES = 1e6;
const CACHEABLE = { 'cache-control': 'max-age=86400', etag: '"1"' };

const pathOf = (index: number): string => `/object/${String(index).padStart(7, '0')}`;
const bodyOf = (target: string): string => target.padEnd(1000, '.');
const mebibytes = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

function diskCache(run: TestRun): object {
  return {
    provider: 'filesystem',
    filesystem: { cache_path: run.directory.at('cache'), max_size_bytes: MAX_BYTES },
  };
}

/** Stores copies of the first object through the tier's own writer. Returns the size of the tier. */
function fill(base: string, count: number): number {
  const users = { isOpen: () => false, isInUse: () => false, withdraw: () => undefined };
  const store = new DiskStore({ base, maxBytes: MAX_BYTES, users });
  store.start();
  const [{ key } = { key: '' }] = store.index.objectsOf({ uri: `http://shop.example.com${pathOf(0)}` });
  const first = decodeRecord(key, store.read({ key, uri: '' }) ?? Buffer.alloc(0));
  assert.ok(first, 'the gateway has not stored the first object');
  for (let index = store.objects; index < count; index++) {
    const target = pathOf(index);
    const address = {
      key: key.replace(pathOf(0), target),
      uri: first.response.uri.replace(pathOf(0), target),
    };
    const response = { ...first.response, uri: address.uri };
    store.write(address, encodeRecord(address.key, { response, body: Buffer.from(bodyOf(target)) }));
  }
  const { bytes } = store;
  store.close();
  return bytes;
}

/** As after a restart of the machine. */
async function dropPageCache(run: TestRun, folder: string): Promise<void> {
  for (const name of readdirSync(folder))
    await run.exec('dd', [
      `of=${path.join(folder, name)}`,
      'oflag=nocache',
      'conv=notrunc,fdatasync',
      'count=0',
    ]);
}

async function isStored(gateway: Gateway, index: number): Promise<boolean> {
  const response = await send(gateway, pathOf(index), { headers: { 'cache-control': 'only-if-cached' } });
  const body = await text(response);
  if (isHit(response)) assert.equal(body, bodyOf(pathOf(index)));
  return isHit(response);
}

export async function measureObjects(run: TestRun): Promise<void> {
  const listener = ({ url = '' }: IncomingMessage, response: ServerResponse): void => {
    response.writeHead(200, CACHEABLE).end(bodyOf(url));
  };
  const setup = await cachedBackend(run, listener, diskCache(run));
  const base = run.directory.at('cache/default');
  const gateway = await Gateway.start(run, setup);
  await until(() => gateway.log().includes('the cache file was opened'));
  await text(await send(gateway, pathOf(0)));
  await sleep(2_000);
  for (const count of OBJECT_COUNTS) {
    await gateway.stop();
    const bytes = fill(base, count);
    await dropPageCache(run, folderOf(base));
    const startedAt = performance.now();
    const starting = gateway.start(setup);
    let firstResponseMs = Infinity;
    await until(async () => {
      const isFound = await isStored(gateway, randomInt(count)).catch(() => undefined);
      if (isFound !== undefined) firstResponseMs = Math.min(firstResponseMs, performance.now() - startedAt);
      return isFound === true;
    }, 10);
    const firstHitMs = performance.now() - startedAt;
    await starting;
    let hits = 0;
    for (let request = 0; request < HITS; request++) if (await isStored(gateway, randomInt(count))) hits++;
    console.log(
      `${count} objects, ${mebibytes(bytes)} on disk: first response after ${Math.round(firstResponseMs)} ms,`,
      `first hit after ${Math.round(firstHitMs)} ms, ${mebibytes(residentBytes(gateway.pid))} resident after ${hits} hits of ${HITS}`,
    );
  }
}

/** Sends `/BYTES` without support for ranges. Returns the checksum of the body. */
async function sendDownload(bytes: number, response: ServerResponse): Promise<number> {
  response.writeHead(200, { ...CACHEABLE, 'content-length': bytes });
  const random = randomBytes(2 * BLOCK_BYTES);
  let checksum = 0;
  for (let index = 0; index < bytes / BLOCK_BYTES; index++) {
    const block = random.subarray(index, index + BLOCK_BYTES);
    checksum = crc32(block, checksum);
    if (!response.write(block)) await once(response, 'drain');
  }
  response.end();
  return checksum;
}

async function checksumOf(response: IncomingMessage, isSlow = (): boolean => false): Promise<number> {
  let checksum = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    checksum = crc32(chunk, checksum);
    if (isSlow()) await sleep(100);
  }
  return checksum;
}

export async function measureDownload(run: TestRun): Promise<void> {
  const fetches: Promise<number>[] = [];
  const listener = ({ url = '' }: IncomingMessage, response: ServerResponse): void => {
    fetches.push(sendDownload(Number(url.slice(1)), response));
  };
  const setup = await cachedBackend(run, listener, diskCache(run));
  const gateway = await Gateway.create(run);
  for (const bytes of DOWNLOAD_BYTES) {
    await gateway.start(setup);
    await until(() => gateway.log().includes('the cache file was opened'));
    const before = residentBytes(gateway.pid);
    let isSlow = true;
    // The slow client starts the fetch, and catches up when the others have finished.
    const slow = checksumOf(await send(gateway, `/${bytes}`), () => isSlow);
    const download = async (): Promise<number> => checksumOf(await send(gateway, `/${bytes}`));
    const fast = await Promise.all(Array.from({ length: FAST_CLIENTS }, download));
    isSlow = false;
    const received = new Set([...fast, await slow]);
    assert.deepEqual([...received], await Promise.all(fetches.splice(0)), 'one fetch, and its bytes for all');
    console.log(
      `${bytes / 1e9} GB: ${mebibytes(before)} resident before, at most ${mebibytes(mostResidentBytes(gateway.pid))}`,
    );
  }
}
