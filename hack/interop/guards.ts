/** Sends every form of a name through every guard. Real PHP and uvicorn say what they have read. */
import assert from 'node:assert/strict';
import path from 'node:path';

import { GuardedGateway, ROWS } from '../../test/support/access/guard-forms.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { installDebian, installPython } from '../apps/support/packages.js';
import type { TestRun } from '../apps/support/test-run.js';
import { PYTHON_PACKAGES } from './install.js';

const READERS = path.join(import.meta.dirname, 'peers/readers');
const VERSIONS = ['1.0', '1.1', '2.0', '3.0'] as const;

interface Reader {
  readonly start: (run: TestRun, port: number) => Promise<unknown>;
  /** Forms that it must read without a guard, which shows that the checks can fail. */
  readonly accepts: readonly string[];
}

const BACKENDS: Readonly<Record<string, Reader>> = {
  PHP: {
    start: (run, port) => {
      installDebian('php-cli');
      return run.start('php', ['-S', `127.0.0.1:${port}`, path.join(READERS, 'reader.php')], { port });
    },
    accepts: ['X_Role', 'X.Role', 'X_Role beside X-Role'],
  },
  uvicorn: {
    start: (run, port) => {
      const env = {
        PYTHONPATH: `${installPython(...PYTHON_PACKAGES)}:${installPython('httptools==0.9.0')}:${READERS}`,
      };
      const flags = ['--port', String(port), '--http', 'httptools', '--lifespan', 'off', '--no-access-log'];
      return run.start('python3', ['-B', '-m', 'uvicorn', 'reader:app', ...flags], { port, env });
    },
    accepts: ['a repeated header', 'a trailer'],
  },
};

export async function checkGuards(run: TestRun, dist: string | undefined): Promise<void> {
  for (const [name, { start, accepts }] of Object.entries(BACKENDS))
    await run.scoped(async () => {
      const port = await freePort();
      await start(run, port);
      const gateway = new GuardedGateway('HTTP/3');
      gateway.child = { dist };
      gateway.object(k8s.serviceAt('shop/app', port));
      run.onClose(() => gateway.stop());
      await gateway.start();
      await run.check(`${name} reads several forms without a guard`, async () => {
        const forms = await gateway.bypassesOf({ name: 'open', kind: 'removes' }, '1.1');
        assert.deepEqual(
          accepts.filter((form) => !forms.includes(form)),
          [],
        );
      });
      for (const row of ROWS)
        await run.check(`${name} behind ${row.name}`, async () => {
          const bypasses: string[] = [];
          for (const version of VERSIONS) {
            const forms = await gateway.bypassesOf(row, version);
            if (forms.length > 0) bypasses.push(`HTTP/${version}: ${forms.join(', ')}`);
          }
          assert.ok(bypasses.length === 0, `admin gets through over ${bypasses.join('; ')}`);
        });
    });
}
