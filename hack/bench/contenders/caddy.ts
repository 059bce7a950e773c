import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../../test/support/free-ports.js';
import { PinnedProcess, proxyCores } from '../pinned-process.js';
import type { Contender, Setup } from './contender.js';

/** For HTTP/3. Caddy has no cache, so it responds with constants from its configuration, which is less work than a hit. */
export async function startCaddy({ directory, origin, certificate, workers = 1 }: Setup): Promise<Contender> {
  const [https = 0] = await freePorts(1);
  const constant = (url: string, bytes: number): object => ({
    match: [{ path: [url] }],
    handle: [{ handler: 'static_response', body: 'x'.repeat(bytes) }],
  });
  const server = {
    listen: [`127.0.0.1:${https}`],
    routes: [constant('/c/1k', 1024), constant('/c/100k', 100 * 1024)],
    automatic_https: { disable: true },
    tls_connection_policies: [{}],
  };
  const tls = {
    disable_ocsp_stapling: true,
    certificates: { load_files: [{ certificate: certificate.chainFile, key: certificate.keyFile }] },
  };
  const file = path.join(directory, 'caddy.json');
  const admin = { disabled: true, config: { persist: false } };
  writeFileSync(file, JSON.stringify({ admin, apps: { tls, http: { servers: { server } } } }));
  const process = await PinnedProcess.start({
    name: 'caddy',
    core: proxyCores(workers),
    command: ['caddy', 'run', '--config', file],
    environment: { XDG_DATA_HOME: directory, XDG_CONFIG_HOME: directory },
    port: https,
  });
  return { name: 'caddy', transport: null, origin, http: 0, https, process };
}
