/**
 * A process that changes stored files until it is killed. It reports each change when it starts and when it
 * completes.
 */
import { writeSync } from 'node:fs';

import { FilesTier } from '../../../../src/engine/cache/tiers/files/files-tier.js';
import { encodeRecord } from '../../../../src/engine/cache/tiers/record.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { seededRandom } from '../../seeded-random.js';
import { storedOf } from '../cache-store-contract.js';
import { type Change, FILE_KEYS, versionedBody } from './versioned-body.js';

const [folder = '', first = ''] = process.argv.slice(2);
const random = seededRandom(Number(first));
const tier = new FilesTier(
  { folder, cache: 'default', maxSizeBytes: 64 * 1024 * 1024, logger: createLogger('silent') },
  { purged: () => undefined, isInMemory: () => false },
);

function notify(change: Change): void {
  writeSync(process.stdout.fd, `${JSON.stringify(change)}\n`);
}

async function change(key: string, version: number): Promise<void> {
  const uri = `http://a.test/${key}`;
  if (version % 8 === 0) {
    await tier.remove({ key, uri });
    return;
  }
  const body = versionedBody(key, version);
  const response = storedOf(key, body.length, { etag: String(version) });
  await tier.write({ key, uri }, { bytes: encodeRecord(key, { response, body }), usefulMs: 60_000 });
}

for (let version = Number(first); ; version++) {
  const key = `k${String(Math.floor(random() * FILE_KEYS))}`;
  notify({ key, version, isDone: false });
  await change(key, version);
  notify({ key, version, isDone: true });
}
