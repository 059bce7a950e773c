/** The operations of Distribution's "HTTP API V2", and its garbage collection. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';

import type { Tasks } from './support/comparison.js';
import type { TestRun } from './support/test-run.js';
import { find, type Site, Visitor } from './support/visitor.js';

export interface Repository {
  readonly run: TestRun;
  readonly site: Site;
  readonly name: string;
}

export function runSkopeo(run: TestRun, ...args: readonly string[]): Promise<string> {
  return run.exec('skopeo', ['--insecure-policy', '--tmpdir', run.directory.path, ...args]);
}

const imageOf = ({ site, name }: Repository, tag = 'v1'): string =>
  `docker://${new URL(site.origin).host}/${name}:${tag}`;
const inspect = (repository: Repository, tag?: string): Promise<string> =>
  runSkopeo(
    repository.run,
    'inspect',
    '--tls-verify=false',
    '--format={{index .Layers 0}}',
    imageOf(repository, tag),
  ).then((digest) => digest.trim());

async function copy({ run }: Repository, from: string, to: string): Promise<void> {
  await runSkopeo(run, 'copy', '--src-tls-verify=false', '--dest-tls-verify=false', from, to);
}

const push = (repository: Repository): Promise<void> => copy(repository, 'dir:image', imageOf(repository));
const pull = (repository: Repository): Promise<void> => copy(repository, imageOf(repository), 'dir:pulled');

export const TASKS: Tasks<Repository> = {
  'push an image': push,
  'pull an image': pull,
  'inspect an image': inspect,
  'add a tag, and list the tags': async (repository) => {
    const tags = async (): Promise<readonly string[]> =>
      find(await new Visitor(repository.site).visit(`/v2/${repository.name}/tags/list`), /\[(.*)\]/)
        .split(',')
        .sort();
    const before = await tags();
    await copy(repository, imageOf(repository), imageOf(repository, 'v2'));
    return [before, await tags()];
  },
  'list the repositories': async ({ site, name }) => {
    find(await new Visitor(site).visit('/v2/_catalog'), new RegExp(`"${name}"`));
  },
  'resume a pull': async (repository) => {
    const path = `/v2/${repository.name}/blobs/${await inspect(repository)}`;
    const { status, headers, text } = await new Visitor(repository.site).send('GET', path, [
      ['range', 'bytes=1000-'],
    ]);
    assert.equal(status, 206);
    return [headers['content-range'], hash('sha256', text)];
  },
  'upload a layer in chunks': async ({ site, name }) => {
    const [client, digest] = [new Visitor(site), `sha256:${hash('sha256', 'onetwo')}`];
    assert.equal((await client.open(`/v2/${name}/blobs/${digest}`)).status, 404);
    let upload = await client.send('POST', `/v2/${name}/blobs/uploads/`);
    for (const chunk of ['one', 'two'])
      upload = await client.send(
        'PATCH',
        upload.headers.location ?? '',
        [],
        new Blob([chunk], { type: 'application/octet-stream' }),
      );
    await client.send('PUT', `${upload.headers.location ?? ''}&digest=${digest}`);
    return (await client.visit(`/v2/${name}/blobs/${digest}`)).text;
  },
  'mount a layer in another repository': async (repository) => {
    const { site, name } = repository;
    const path = `/v2/${name}-copy/blobs/uploads/?from=${name}&mount=${await inspect(repository)}`;
    assert.equal((await new Visitor(site).send('POST', path)).status, 201);
  },
  'delete an image': async (repository) => {
    await runSkopeo(repository.run, 'delete', '--tls-verify=false', imageOf(repository));
    await assert.rejects(pull(repository), /manifest unknown/);
  },
  'collect garbage, and push the same layer again': async (repository) => {
    const { run } = repository;
    assert.match(
      await run.exec('docker-registry', ['garbage-collect', 'registry.yaml']),
      /blob eligible for deletion/,
    );
    await push(repository);
    await pull(repository);
    // Otherwise this image would keep the layer from being collected in the next round.
    await runSkopeo(run, 'delete', '--tls-verify=false', imageOf(repository));
  },
};
