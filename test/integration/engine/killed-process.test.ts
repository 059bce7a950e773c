import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import { expect } from 'chai';

import { DiskStore } from '../../../src/engine/cache/tiers/files/disk-store.js';
import { decodeRecord } from '../../../src/engine/cache/tiers/record.js';
import { type Change, FILE_KEYS, versionedBody } from '../../support/engine/killed/versioned-body.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

/** The short form; `STRESS_KILLS` makes it long. */
const KILLS = Number(process.env['STRESS_KILLS'] ?? '3');
/** Of what a process does in its life: changes of files, or answers. */
const MAX_WORK = 400;
const CLIENTS = 8;
const PATHS = 100;
/** More than a process can fetch in its short life. */
const VERSIONS = 1_000_000;

const FILE_WRITER = new URL('../../support/engine/killed/file-writer.ts', import.meta.url);
const CACHING_PROCESS = new URL('../../support/engine/killed/caching-process.ts', import.meta.url);

function start(entry: URL, ...args: readonly string[]): ChildProcess {
  return spawn(process.execPath, ['--import=./hack/register-typescript.mjs', fileURLToPath(entry), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

describe(`a process with stored files that is killed ${String(KILLS)} times`, function () {
  this.timeout(30_000 + KILLS * 40_000);
  const folder = new TemporaryDirectory();

  after(() => {
    folder.remove();
  });

  it('leaves every change that was done, and nothing damaged', async () => {
    const path = folder.at('changes');
    /** By key: the change that was done last, and one that may have been. */
    const done = new Map<string, number>();
    const begun = new Map<string, number>();
    let found = 0;
    for (let round = 1; round <= KILLS; round++) {
      const child = start(FILE_WRITER, path, String(round * VERSIONS));
      const lines = createInterface({ input: child.stdout! });
      let left = Math.random() * MAX_WORK;
      lines.on('line', (line) => {
        const { key, version, isDone } = JSON.parse(line) as Change;
        (isDone ? done : begun).set(key, version);
        if (left-- < 0) child.kill('SIGKILL');
      });
      await once(lines, 'close');
      const users = { isOpen: () => false, isInUse: () => false, withdraw: () => undefined };
      const file = new DiskStore({ base: `${path}/default`, maxBytes: 64 * 1024 * 1024, users });
      file.start();
      for (let index = 0; index < FILE_KEYS; index++) {
        const key = `k${String(index)}`;
        const bytes = file.read({ key, uri: '' });
        const record = bytes && decodeRecord(key, bytes);
        const version = Number(record?.response.etag ?? 0);
        const expected = [done.get(key) ?? 0, begun.get(key) ?? 0].map((each) => (each % 8 === 0 ? 0 : each));
        expect(bytes !== undefined, 'torn').to.equal(record !== undefined);
        expect(expected, key).to.include(version);
        if (!record) continue;
        found++;
        expect(record.body.equals(versionedBody(key, version)), key).to.equal(true);
      }
      file.close();
    }
    expect(found).to.be.greaterThan(0);
  });

  it('serves no wrong byte, before and after', async () => {
    let [right, fromFiles] = [0, 0];
    const wrong: string[] = [];
    const sendRequest = async (port: number): Promise<void> => {
      const path = `/${String(Math.floor(Math.random() * PATHS))}`;
      const response = await fetch(`http://127.0.0.1:${String(port)}${path}`, {
        headers: { host: 'a.test' },
      });
      const body = Buffer.from(await response.arrayBuffer());
      const version = Number(response.headers.get('etag')?.slice(1, -1));
      if (response.status !== 200 || !body.equals(versionedBody(path, version))) wrong.push(path);
      right++;
      if (response.headers.get('cache-status')?.includes('detail=filesystem')) fromFiles++;
    };
    for (let round = 1; round <= KILLS; round++) {
      const child = start(CACHING_PROCESS, folder.at('served'), String(round * VERSIONS));
      const [port] = (await once(createInterface({ input: child.stdout! }), 'line')) as [string];
      let left = MAX_WORK / 2 + Math.random() * MAX_WORK;
      const clients = Array.from({ length: CLIENTS }, async () => {
        // What is cut off is an error, which a client sees.
        while (left-- > 0) await sendRequest(Number(port)).catch(() => undefined);
        child.kill('SIGKILL');
      });
      await Promise.all([once(child, 'close'), ...clients]);
    }
    expect(wrong).to.deep.equal([]);
    expect(right).to.be.greaterThan(KILLS);
    expect(fromFiles).to.be.greaterThan(0);
  });
});
