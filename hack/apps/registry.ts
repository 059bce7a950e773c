/** skopeo against the Distribution registry, with the manifest of its recipe. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';

import { freePort } from '../../test/support/free-port.js';
import { Gateway } from './support/gateway.js';
import { fromManual } from './support/manifests.js';
import { installDebian } from './support/packages.js';
import { assertHit, withEndpoints } from './support/php-site.js';
import type { Application } from './support/test-run.js';

export const registry: Application = {
  name: 'registry',
  async test(run) {
    installDebian('docker-registry', 'skopeo');
    const port = await freePort();
    const storage = { filesystem: { rootdirectory: run.directory.at('data') } };
    const configuration = JSON.stringify({ version: '0.1', storage, http: { addr: `127.0.0.1:${port}` } });
    await run.start('docker-registry', ['serve', run.directory.write('registry.yaml', configuration)], {
      port,
    });
    const objects = fromManual('guides/registry.md', 'Create the route and the policy', {
      'registry.example.com': 'localhost',
    });
    const gateway = await Gateway.start(run, { objects: withEndpoints(objects, { registry: [5000, port] }) });
    const image = `docker://localhost:${gateway.ports.https}/team/app:latest`;
    const skopeo = (...args: readonly string[]): Promise<string> =>
      run.exec('skopeo', ['--insecure-policy', '--tmpdir', run.directory.path, ...args]);

    const seen = new Set<string>();
    for (const version of ['first', 'second'])
      await run.check(`pulls the ${version} image pushed to a tag, and its layer is a hit`, async () => {
        run.directory.write('content', randomBytes(2 ** 21));
        await run.exec('tar', ['-czf', 'layer.tar.gz', 'content']);
        await skopeo('copy', '--dest-tls-verify=false', 'tarball:layer.tar.gz', image);
        await skopeo('copy', '--src-tls-verify=false', image, `dir:${version}`);
        const manifest = JSON.parse(await skopeo('inspect', '--raw', `dir:${version}`)) as {
          layers: { digest: string }[];
        };
        const digest = manifest.layers[0]?.digest ?? '';
        assert.ok(!seen.has(digest), 'the tag still names the previous image');
        seen.add(digest);
        await assertHit(gateway.url('http'), `/v2/team/app/blobs/${digest}`);
      });
  },
};
