/** skopeo against the Distribution registry. A layer is one long upload. */
import assert from 'node:assert/strict';
import { hash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

import { stringify } from 'yaml';

import { freePort } from '../../test/support/free-port.js';
import { Gateway } from './support/gateway.js';
import { installDebian } from './support/packages.js';
import type { Application, TestRun } from './support/test-run.js';

/** Writes an image in skopeo's `dir` format, and returns the digests of its layers. */
export function writeImage(run: TestRun, layerMebibytes: readonly number[]): readonly string[] {
  const blob = (type: string, bytes: Buffer) => {
    const digest = hash('sha256', bytes);
    run.directory.write(`image/${digest}`, bytes);
    return { mediaType: `application/vnd.oci.image.${type}`, digest: `sha256:${digest}`, size: bytes.length };
  };
  const layers = layerMebibytes.map((size) =>
    blob('layer.v1.tar+gzip', gzipSync(randomBytes(size * 2 ** 20), { level: 0 })),
  );
  const config = blob('config.v1+json', Buffer.from('{"architecture":"amd64","os":"linux"}'));
  run.directory.write('image/manifest.json', JSON.stringify({ schemaVersion: 2, config, layers }));
  return layers.map(({ digest }) => digest.slice('sha256:'.length));
}

export const containerRegistry: Application = {
  name: 'skopeo',
  async test(run) {
    installDebian('docker-registry', 'skopeo');
    const port = await freePort();
    const storage = { filesystem: { rootdirectory: run.directory.at('data') }, delete: { enabled: true } };
    const settings = stringify({ version: 0.1, storage, http: { addr: `127.0.0.1:${port}` } });
    await run.start('docker-registry', ['serve', run.directory.write('registry.yaml', settings)], { port });
    const gateway = await Gateway.start(run, { backendPort: port });
    const repository = `docker://localhost:${gateway.ports.https}/shop/app`;
    const certificates = path.dirname(gateway.caFile);
    const skopeo = (...args: readonly string[]): Promise<string> =>
      run.exec('skopeo', ['--insecure-policy', ...args]);
    const tags = async (): Promise<string> => skopeo('list-tags', '--cert-dir', certificates, repository);
    const [layer = ''] = writeImage(run, [30]);

    await run.check('pushes an image with a 30 MiB layer', async () => {
      await skopeo('copy', '--dest-cert-dir', certificates, 'dir:image', `${repository}:v1`);
      assert.match(await tags(), /"v1"/);
    });
    await run.check('pulls the same layer', async () => {
      await skopeo('copy', '--src-cert-dir', certificates, `${repository}:v1`, 'dir:pulled');
      assert.equal(hash('sha256', readFileSync(run.directory.at(`pulled/${layer}`))), layer);
    });
    await run.check('deletes the image', async () => {
      await skopeo('delete', '--cert-dir', certificates, `${repository}:v1`);
      assert.doesNotMatch(await tags(), /"v1"/);
    });
  },
};
