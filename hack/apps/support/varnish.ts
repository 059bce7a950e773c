import { freePort } from '../../../test/support/free-port.js';
import { installDebian } from './packages.js';
import type { Server, TestRun } from './test-run.js';

/** Starts Varnish with its built-in VCL. */
export async function startVarnish(
  run: TestRun,
  backendPort: number,
  flags: readonly string[] = [],
): Promise<{ readonly port: number; readonly server: Server }> {
  installDebian('varnish');
  const port = await freePort();
  const addresses = ['-a', `127.0.0.1:${port}`, '-b', `127.0.0.1:${backendPort}`, '-T', 'none'];
  const args = ['-F', '-n', run.directory.at(`varnish-${port}`), ...addresses, ...flags];
  return { port, server: await run.start('/usr/sbin/varnishd', args, { port }) };
}
