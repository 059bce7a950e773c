/** rclone as WebDAV client and server, behind a firewall that `tune-waf` has tuned. */
import { freePort } from '../../test/support/free-port.js';
import { checkCaching } from './cache-check/check-caching.js';
import { installDebian } from './support/packages.js';
import type { Application } from './support/test-run.js';
import { checkTuning, type User } from './support/tuned-firewall.js';

/** rclone derives the content type from the name. Each user has types that no other has. */
const EXTENSIONS = [['txt', 'pdf'], ['txt', 'png'], ['txt', 'csv'], ['jpg', 'zip'], ['txt']];

export const rclone: Application = {
  name: 'rclone',
  async test(run) {
    installDebian('rclone');
    const port = await freePort();
    const env = { RCLONE_CONFIG: run.directory.write('rclone.conf', '') };
    run.directory.write('served/files/.keep', '');
    await run.start('rclone', ['serve', 'webdav', 'served', '--addr', `127.0.0.1:${port}`], { port, env });
    const work = async ({ number, origin, headers }: User): Promise<void> => {
      const [local, remote] = [`user-${number}`, `:webdav:files/user-${number}`];
      const flags = [
        '--webdav-url',
        origin,
        '--webdav-headers',
        Object.entries(headers).join(),
        '--retries=1',
      ];
      const client = (...words: readonly string[]) => run.exec('rclone', [...words, ...flags], { env });
      for (let folder = 0; folder < 12; folder++)
        for (const extension of EXTENSIONS[number] ?? [])
          run.directory.write(`${local}/week ${folder}/Notes für ${number}.${extension}`, 'Some notes.\n');
      // The rule set refuses this extension.
      run.directory.write(`${local}/run-${number}.log`, 'finished\n');
      await client('copy', local, remote);
      await client('check', '--download', local, remote);
      await client('move', `${remote}/week 0`, `${remote}/archive`);
      await client('copy', `${remote}/week 1`, `${remote}/copy`);
      await client('purge', `${remote}/week 2`);
    };
    await checkTuning(run, {
      backendPort: port,
      openPath: '/',
      tunedPath: '/files/user-3/',
      work,
    });
    await checkCaching(run, {
      backendPort: port,
      work: ({ site }) => work({ number: 4, origin: site.origin, headers: { 'user-agent': 'rclone' } }),
    });
  },
};
