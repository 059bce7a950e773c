import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { globalAgent } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import { expect } from 'chai';

import { DiskStore } from '../../../src/engine/cache/tiers/files/disk-store.js';
import { decodeRecord } from '../../../src/engine/cache/tiers/record.js';
import { type Change, FILE_KEYS, versionedBody } from '../../support/engine/killed/versioned-body.js';
import { seededRandom } from '../../support/seeded-random.js';
import { openResponse } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';
import { skipWithout } from '../../support/prerequisites.js';

/** The short form; `STRESS_KILLS` makes it long. */
const KILLS = Number(process.env['STRESS_KILLS'] ?? '3');
/** Of what a process does in its life: changes of files, or answers. */
const MAX_WORK = 400;
const CLIENTS = 8;
const PATHS = 100;
/** More than a process can fetch in its short life. */
const VERSIONS = 1_000_000;
const random = seededRandom(Number(process.env['STRESS_SEED'] ?? '1'));

const FILE_WRITER = new URL('../../support/engine/killed/file-writer.ts', import.meta.url);
const CACHING_PROCESS = new URL('../../support/engine/killed/caching-process.ts', import.meta.url);

function argumentsOf(entry: URL): readonly string[] {
  return ['--import=./hack/register-typescript.mjs', fileURLToPath(entry)];
}

function start(entry: URL, ...args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [...argumentsOf(entry), ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
}

function diskAt(folder: string): string {
  return JSON.stringify({
    provider: 'filesystem',
    folder,
    maxSizeBytes: 64 * 1024 * 1024,
    readTimeoutMs: 5_000,
  });
}

/** Truncates a third of the files and writes zeros into another third. Their modification times stay. */
function damage(directory: string, isIntact: (name: string) => boolean): void {
  const first = Math.floor(random() * 3);
  const paths = readdirSync(directory).flatMap((name) => (isIntact(name) ? [] : join(directory, name)));
  for (const [index, path] of paths.entries()) {
    const bytes = readFileSync(path);
    const at = Math.floor(random() * bytes.length);
    const { atime, mtime } = statSync(path);
    if ((first + index) % 3 === 0) truncateSync(path, at);
    if ((first + index) % 3 === 1)
      writeFileSync(path, bytes.fill(0, at, Math.min(bytes.length, at + 65_536)));
    utimesSync(path, atime, mtime);
  }
}

/** Clients of a caching process that compare every byte. */
class Clients {
  readonly wrong: string[] = [];
  /** The responses that were cut off before the process was killed. */
  readonly failures: string[] = [];
  /** The number of responses whose version an earlier process fetched. */
  fromEarlierProcess = 0;
  #firstVersion = 0;

  /** Returns `Cache-Status`. */
  async send(port: number, path: string): Promise<string> {
    // Each process has another port, and the port in the default Host header would be part of the cache key.
    const response = await openResponse(port, { host: 'a.test', path, agent: globalAgent });
    const body = await buffer(response);
    const version = Number(response.headers.etag?.slice(1, -1));
    if (response.statusCode !== 200 || !body.equals(versionedBody(path, version))) this.wrong.push(path);
    if (version < this.#firstVersion) this.fromEarlierProcess++;
    return String(response.headers['cache-status']);
  }

  /** Resolves once a body that only the disk can hold is a hit. */
  async untilStoring(port: number): Promise<void> {
    await until(async () => {
      const path = `/large-probe${Date.now()}`;
      await this.send(port, path);
      return (await this.send(port, path)).includes('; hit');
    });
  }

  /** Starts a process whose versions are above those of all earlier rounds, and kills it amid requests. */
  runRound(folder: string, round: number): Promise<void> {
    this.#firstVersion = round * VERSIONS;
    return this.runUntilKilled(start(CACHING_PROCESS, diskAt(folder), String(this.#firstVersion)));
  }

  /** The process is killed amid requests, after `finish`. */
  async runUntilKilled(child: ChildProcess, finish?: (port: number) => Promise<void>): Promise<void> {
    const [line] = (await once(createInterface({ input: child.stdout! }), 'line')) as [string];
    const port = Number(line);
    const closed = once(child, 'close');
    let left = MAX_WORK / 2 + random() * MAX_WORK;
    const run = async (): Promise<void> => {
      while (left-- > 0) {
        const index = Math.floor(random() * PATHS);
        const path = `/${index % 16 === 0 ? 'large' : ''}${String(index)}`;
        await this.send(port, path).catch(() => child.killed || this.failures.push(path));
      }
    };
    const clients: Promise<void>[] = [];
    try {
      // On a busy machine, workers start to serve before the tier has opened.
      await this.untilStoring(port);
      clients.push(...Array.from({ length: CLIENTS }, run));
      await Promise.race(clients);
      await finish?.(port);
    } finally {
      child.kill('SIGKILL');
      await Promise.all([closed, ...clients]);
    }
  }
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
      let left = random() * MAX_WORK;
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

  it('serves what earlier processes stored, and no wrong byte', async () => {
    const clients = new Clients();
    for (let round = 1; round <= KILLS; round++) await clients.runRound(folder.at('served'), round);
    expect([clients.wrong, clients.failures]).to.deep.equal([[], []]);
    expect(clients.fromEarlierProcess).to.be.greaterThan(0);
  });

  it('serves no wrong byte after a power loss has cut off files or left zeros in them', async () => {
    const clients = new Clients();
    for (let round = 1; round <= KILLS; round++) {
      // SQLite syncs its own file, but not the log. A damaged log can lose every row, so that no damaged body would be read.
      const isIntact = (name: string): boolean =>
        name === 'index.db' || (round % 2 === 0 && name.startsWith('index.db'));
      if (round > 1) damage(folder.at('power/default.v2'), isIntact);
      await clients.runRound(folder.at('power'), round);
    }
    expect(clients.wrong).to.deep.equal([]);
    expect(clients.failures, 'a damaged body is a miss, not a broken response').to.deep.equal([]);
    expect(clients.fromEarlierProcess, 'intact bodies stay hits').to.be.greaterThan(0);
  });

  it('serves every response on a disk that is smaller than the size limit, and keeps storing', async function () {
    const path = folder.write('full/.keep', '').slice(0, -'/.keep'.length);
    const mounted = ['-rm', 'sh', '-c', 'mount -t tmpfs -o size=8m none "$0" && exec "$@"', path];
    // Not every system lets a user create a mount namespace.
    if (spawnSync('unshare', [...mounted, 'true']).status !== 0)
      skipWithout(this, 'unshare, mount and user namespaces');
    // A client that reads along when the disk fills up gets the rest from the backend, which must still have that version.
    const command = [...mounted, process.execPath, ...argumentsOf(CACHING_PROCESS), diskAt(path), 'steady'];
    const child = spawn('unshare', command, { stdio: ['ignore', 'pipe', 'inherit'] });
    const clients = new Clients();
    await clients.runUntilKilled(child, (port) => clients.untilStoring(port));
    expect([clients.wrong, clients.failures]).to.deep.equal([[], []]);
  });
});
