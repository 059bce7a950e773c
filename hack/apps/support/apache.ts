import { freePort } from '../../../test/support/free-port.js';
import { installDebian } from './packages.js';
import type { TestRun } from './test-run.js';

/** Starts Debian's Apache and returns its port. Apache may write to the directory `data` of the test run. */
export async function startApache(run: TestRun, modules: readonly string[], site: string): Promise<number> {
  installDebian('apache2-bin');
  const port = await freePort();
  const loads = ['mpm_prefork', 'authz_core', ...modules].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  );
  const configuration = `${loads.join('\n')}
ServerName localhost
Listen 127.0.0.1:${port}
User www-data
Group www-data
PidFile ${run.directory.at('apache.pid')}
DefaultRuntimeDir ${run.directory.path}
ErrorLog /dev/stderr
${site}
`;
  if (process.getuid?.() === 0) await run.exec('chown', ['-R', 'www-data:', 'data']);
  const file = run.directory.write('apache.conf', configuration);
  await run.start('/usr/sbin/apache2', ['-f', file, '-DFOREGROUND'], { port });
  return port;
}
