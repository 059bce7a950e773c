/** skopeo against the Distribution registry, with the manifest of its recipe. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import { until } from '../../test/support/until.js';
import { writeImage } from './container-registry.js';
import { Gateway } from './support/gateway.js';
import { fromManual } from './support/manifests.js';
import { installDebian } from './support/packages.js';
import { assertHit, withEndpoints } from './support/php-site.js';
import type { Application, Server, TestRun } from './support/test-run.js';

const CLIENTS = 4;
/** The first layer is larger than the memory cache. */
const LAYER_MEBIBYTES = [200, 20, 0.5];

export const registry: Application = {
  name: 'registry',
  async test(run) {
    installDebian('docker-registry', 'skopeo');
    const port = await freePort();
    const storage = { filesystem: { rootdirectory: run.directory.at('data') } };
    const configuration = JSON.stringify({ version: '0.1', storage, http: { addr: `127.0.0.1:${port}` } });
    const server = await run.start(
      'docker-registry',
      ['serve', run.directory.write('registry.yaml', configuration)],
      {
        port,
      },
    );
    const objects = fromManual('guides/registry.md', 'Create the route and the policy', {
      'registry.example.com': 'localhost',
    });
    const filesystem = { cache_path: run.directory.at('cache') };
    const gateway = await Gateway.start(run, {
      objects: withEndpoints(objects, { registry: [5000, port] }),
      configuration: {
        caches: { default: { provider: 'filesystem', filesystem, memory: { max_size_bytes: '64Mi' } } },
      },
    });
    const image = `docker://localhost:${gateway.ports.https}/team/app:latest`;
    const skopeo = runSkopeo.bind(undefined, run);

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

    await run.check(`${CLIENTS} clients pull a large image at once, and each layer is sent once`, () =>
      pullLargeImage(run, gateway, { server, port }),
    );
  },
};

function runSkopeo(run: TestRun, ...args: readonly string[]): Promise<string> {
  return run.exec('skopeo', ['--insecure-policy', '--tmpdir', run.directory.path, ...args]);
}

/** skopeo verifies the digest of every layer, and the registry's own log shows what it has sent. */
async function pullLargeImage(
  run: TestRun,
  gateway: Gateway,
  { server, port }: { readonly server: Server; readonly port: number },
): Promise<void> {
  const layers = writeImage(run, LAYER_MEBIBYTES);
  await runSkopeo(
    run,
    'copy',
    '--dest-tls-verify=false',
    'dir:image',
    `docker://127.0.0.1:${port}/team/large:v1`,
  );
  const image = `docker://localhost:${gateway.ports.https}/team/large:v1`;
  const pull = (client: number): Promise<string> =>
    runSkopeo(run, 'copy', '--src-tls-verify=false', image, `dir:client-${client}`);
  await Promise.all(Array.from({ length: CLIENTS }, (_, client) => pull(client)));
  await pull(CLIENTS);
  await fetch(`http://127.0.0.1:${port}/v2/?end-of-log`);
  await until(() => server.output().includes('"GET /v2/?end-of-log'));
  for (const layer of layers) {
    const lines = server.output().matchAll(new RegExp(`"GET \\S+/sha256:${layer} \\S+" (\\d+ \\d+)`, 'g'));
    const { size } = statSync(run.directory.at(`image/${layer}`));
    assert.deepEqual(
      [...lines].map(([, response]) => response),
      [`200 ${size}`],
    );
  }
}
