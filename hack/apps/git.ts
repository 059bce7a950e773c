/** git against git-http-backend in Apache. A large push is a chunked or HTTP/2 upload without a length. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';

import { checkCaching } from './cache-check/check-caching.js';
import { startApache } from './support/apache.js';
import { Gateway } from './support/gateway.js';
import { installDebian } from './support/packages.js';
import type { Application } from './support/test-run.js';

const PUSH_MIB = 40;
const VERSIONS = ['HTTP/1.1', 'HTTP/2'];

export const git: Application = {
  name: 'git',
  async test(run) {
    installDebian('git');
    const gateway = await Gateway.create(run);
    const env = {
      GIT_CONFIG_GLOBAL: run.directory.at('gitconfig'),
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_SSL_CAINFO: gateway.caFile,
    };
    const exec = (...args: readonly string[]): Promise<string> => run.exec('git', args, { env });
    const repositoryOf = (version: string): string => `${version.replace('/', '')}.git`;

    for (const name of VERSIONS.map(repositoryOf)) {
      await exec('init', '--bare', '--initial-branch=main', `data/${name}`);
      await exec('-C', `data/${name}`, 'config', 'http.receivepack', 'true');
      await exec('-C', `data/${name}`, 'config', 'core.compression', '0');
    }
    const site = `SetEnv GIT_PROJECT_ROOT ${run.directory.at('data')}
SetEnv GIT_HTTP_EXPORT_ALL 1
ScriptAlias / ${(await exec('--exec-path')).trim()}/git-http-backend/`;
    const backendPort = await startApache(run, ['alias', 'cgi', 'env'], site);
    await gateway.start({ backendPort });

    const settings = {
      'user.name': 'Test',
      'user.email': 'test@example.com',
      'core.compression': '0',
      'transfer.fsckObjects': 'true',
    };
    for (const setting of Object.entries(settings)) await exec('config', '--global', ...setting);
    await exec('init', '--initial-branch=main', 'work');
    for (let index = 0; index < PUSH_MIB; index++) run.directory.write(`work/${index}`, randomBytes(2 ** 20));
    await exec('-C', 'work', 'add', '.');
    await exec('-C', 'work', 'commit', '--message=Add files');
    const commit = await exec('-C', 'work', 'rev-parse', 'HEAD');

    for (const version of VERSIONS) {
      const url = `${gateway.url()}/${repositoryOf(version)}`;
      const over = ['-c', `http.version=${version}`];
      await run.check(`pushes ${PUSH_MIB} MiB over ${version}`, async () => {
        await exec(...over, '-C', 'work', 'push', url, 'main');
        assert.equal(await exec(...over, 'ls-remote', url, 'main'), `${commit.trim()}\trefs/heads/main\n`);
      });
      for (const protocol of [0, 2])
        await run.check(`clones with protocol ${protocol} over ${version}`, async () => {
          run.directory.remove('clone');
          await exec(...over, '-c', `protocol.version=${protocol}`, 'clone', '--bare', url, 'clone');
          assert.equal(await exec('-C', 'clone', 'rev-parse', 'HEAD'), commit);
        });
    }

    await checkCaching(run, {
      backendPort,
      work: async ({ site: { origin }, stranger }) => {
        const url = `${origin}/${repositoryOf('HTTP/2')}`;
        // Clients of the dumb protocol read these files.
        for (const file of ['HEAD', 'info/refs']) await stranger.visit(`${url}/${file}`);
        await exec('-c', 'protocol.version=0', 'ls-remote', url);
        await exec('-C', 'work', 'push', url, 'main:release');
      },
    });
  },
};
