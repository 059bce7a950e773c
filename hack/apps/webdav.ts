/** The litmus suite against Apache's mod_dav. */
import assert from 'node:assert/strict';

import { checkCaching } from './cache-check/check-caching.js';
import { startApache } from './support/apache.js';
import { Gateway } from './support/gateway.js';
import { installDebian } from './support/packages.js';
import type { Application } from './support/test-run.js';

export const webdav: Application = {
  name: 'webdav',
  async test(run) {
    installDebian('litmus');
    run.directory.write('data/files/.keep', '');
    const data = run.directory.at('data');
    const site = `DocumentRoot ${data}/files\nDavLockDB ${data}/locks\n<Directory ${data}/files>\nDav On\n</Directory>`;
    const backendPort = await startApache(run, ['dav', 'dav_fs'], site);
    const gateway = await Gateway.start(run, { backendPort });
    const summaries = async (origin: string): Promise<readonly string[]> =>
      (await run.exec('litmus', [`${origin}/`])).match(/summary for .*/g) ?? [];

    await run.check('litmus has the same results as without the gateway', async () => {
      const direct = await summaries(`http://127.0.0.1:${backendPort}`);
      assert.equal(direct.length, 5);
      assert.deepEqual(await summaries(gateway.url('http')), direct);
    });
    await checkCaching(run, { backendPort, work: ({ site }) => summaries(site.origin) });
  },
};
