/** Workers listen with `SO_REUSEPORT`, so a second proxy on the same port would silently get half of the connections. */
import { once } from 'node:events';
import { createServer, type ListenOptions } from 'node:net';
import { isatty } from 'node:tty';

import type { Options } from '../../options/schema.js';
import { hasCode, OperatorError } from '../../shared/util/errors.js';
import { claimPorts, type PortClaim } from './local-proxies.js';
import type { ProxySettings } from './proxy-objects.js';

/** For this long, a claim counts although its port is not open yet. Later, its process ID may have been reused. */
const STARTING_MS = 30_000;

interface PortFlags {
  readonly config?: string;
  readonly mgmtPort?: number;
}

/** Throws ERR_ENVIRONMENT. With `--config`, proxies of the same site may overlap, as for a restart without downtime. */
export async function refuseSharedPorts(
  directory: string,
  { port, httpPort, hostnames, to }: ProxySettings,
  flags: PortFlags,
  options: Options,
): Promise<void> {
  const ports = httpPort === undefined ? [port] : [port, httpPort];
  const site = JSON.stringify([hostnames.toSorted().join() || undefined, to.map(String).sort()]);
  const claims = claimPorts(directory, { ports, site });
  for (const wanted of ports) {
    const isBusy = (await tryListen({ port: wanted })) === 'in use';
    const rivals = claims.filter((claim) => claim.ports.includes(wanted) && (isBusy || isStarting(claim)));
    const isRefused =
      flags.config === undefined
        ? rivals.length > 0 || (isBusy && (isatty(2) || (await mayBeGateway(wanted, flags, options))))
        : rivals.some((rival) => rival.site !== site);
    if (isRefused)
      throw new OperatorError(
        'ERR_ENVIRONMENT',
        `Port ${wanted} is in use (EADDRINUSE). Choose another with ${wanted === port ? '--port' : '--http-port'}, ` +
          'or serve several sites on one port with run --source.',
      );
    if (isBusy)
      process.stderr.write(
        `warning: port ${wanted} is in use. If another gateway listens there, the two may share its connections.\n`,
      );
  }
}

/** A proxy that has listened on a port that is free now has ended, or runs in another network namespace. */
function isStarting({ startedAtMs, hasListened }: PortClaim): boolean {
  return !hasListened && Math.abs(Date.now() - startedAtMs) < STARTING_MS;
}

/** Without a terminal or a sign of another gateway, the listener waits for its port, as when it replaces a server. */
async function mayBeGateway(
  port: number,
  { mgmtPort }: PortFlags,
  { management }: Options,
): Promise<boolean> {
  return (
    mgmtPort !== undefined ||
    (await tryListen({ host: management.address, port: management.port })) === 'in use' ||
    // This comes last, because a connection that arrives during the probe may be reset.
    (await tryListen({ port, reusePort: true })) === 'opened'
  );
}

async function tryListen(address: ListenOptions): Promise<'opened' | 'in use' | 'failed'> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen(address), 'listening');
    await once(server.close(), 'close');
    return 'opened';
  } catch (error) {
    return hasCode(error, 'EADDRINUSE') ? 'in use' : 'failed';
  }
}
