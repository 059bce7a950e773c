import { execFile, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { expect } from 'chai';
import { skipWithout } from '../../support/prerequisites.js';

const PROGRAM = fileURLToPath(new URL('../../support/engine/vanishing-backend.ts', import.meta.url));

describe('probing a silent connection', () => {
  it('tells a backend that has vanished from one that is slow', async function () {
    // Not every system lets a user create a network namespace.
    if (spawnSync('unshare', ['-rn', 'ip', 'link']).status !== 0)
      skipWithout(this, 'unshare, iproute2 and user namespaces');
    const command = ['-rn', process.execPath, '--import=./hack/register-typescript.mjs', PROGRAM];
    const { stdout } = await promisify(execFile)('unshare', command);
    expect(JSON.parse(stdout)).to.deep.equal([true, true]);
  });
});
