import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { expect } from 'chai';

import type { Trial } from '../../support/failing-name-server.js';
import { skipWithout } from '../../support/prerequisites.js';

const PROGRAM = fileURLToPath(new URL('../../support/failing-name-server.ts', import.meta.url));
const POD_RESOLV_CONF =
  'search shop.svc.cluster.local cluster.local\nnameserver 127.0.0.1\noptions ndots:5\n';
const [OLD4, OLD6, NEW4, NEW6] = [['192.0.2.1'], ['2001:db8::1'], ['192.0.2.2'], ['2001:db8::2']];

const CASES: readonly (readonly [Trial, expected: readonly string[]])[] = [
  [[OLD4, 'SERVFAIL', 'SERVFAIL'], OLD4],
  [[OLD4, 'SERVFAIL', 'NODATA'], OLD4],
  [[OLD4, 'SERVFAIL', 'address'], OLD4],
  [[OLD6, 'NODATA', 'SERVFAIL'], OLD6],
  [[OLD4, 'address', 'SERVFAIL'], NEW4],
  [[OLD6, 'address', 'SERVFAIL'], NEW4],
  [[OLD6, 'SERVFAIL', 'address'], NEW6],
  [[OLD4, 'NODATA', 'address'], NEW6],
  [[OLD4, 'NODATA', 'SERVFAIL'], []],
  [[OLD4, 'NODATA', 'NODATA'], []],
  [[OLD4, 'NXDOMAIN', 'NXDOMAIN'], []],
];

describe("the system's resolver", () => {
  it('keeps addresses while the query for their family fails, and only then', async function () {
    this.timeout(30_000);
    if (spawnSync('unshare', ['-rnm', 'ip', 'link']).status !== 0)
      skipWithout(this, 'unshare, iproute2 and user namespaces');
    const directory = mkdtempSync(join(tmpdir(), 'resolver-'));
    try {
      const resolvConf = join(directory, 'resolv.conf');
      writeFileSync(resolvConf, POD_RESOLV_CONF);
      const trials = CASES.map(([trial]) => trial);
      const node = [process.execPath, '--import=./hack/register-typescript.mjs', PROGRAM];
      const { stdout } = await promisify(execFile)('unshare', [
        '-rnm',
        ...node,
        resolvConf,
        JSON.stringify(trials),
      ]);
      const results = JSON.parse(stdout) as unknown[];
      expect(trials.map((trial, index) => [trial, results[index]])).to.deep.equal(CASES);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
