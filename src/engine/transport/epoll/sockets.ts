/** Sockets with the same options as those of the other transports. Results are a descriptor or a negative errno. */
import { constants } from 'node:os';
import { BACKEND_KEEP_ALIVE, CLIENT_KEEP_ALIVE, type KeepAlive } from '../transport.js';
import { BASE_BYTES, startSmallIfShort } from '../socket-buffers.js';
import type { Reactor } from './reactor.js';
import { encodeAddress, familyOf, type SocketAddress } from './socket-addresses.js';
import { AF_INET6, SOCK_STREAM, type SystemCalls } from './system-calls.js';

export function boundSocket(
  reactor: Reactor,
  type: number,
  local: SocketAddress,
  reusePort: boolean,
): number {
  const { system } = reactor;
  return openSocket(reactor, type, local, (fd, address) => {
    if (type === SOCK_STREAM) system.setOption(fd, 'SO_REUSEADDR', 1);
    if (familyOf(address) === AF_INET6) system.setOption(fd, 'IPV6_V6ONLY', 0);
    return (
      tune(system, fd, type, CLIENT_KEEP_ALIVE) ||
      system.setOption(fd, 'SO_REUSEPORT', Number(reusePort)) ||
      system.bind(fd, address)
    );
  });
}

/** A TCP socket is still connecting when this returns. */
export function connectedSocket(reactor: Reactor, type: number, peer: SocketAddress): number {
  return openSocket(reactor, type, peer, (fd, address) => {
    if (type === SOCK_STREAM) startSmallIfShort(fd);
    const status = tune(reactor.system, fd, type, BACKEND_KEEP_ALIVE) || reactor.system.connect(fd, address);
    return status === -constants.errno.EINPROGRESS ? 0 : status;
  });
}

function openSocket(
  reactor: Reactor,
  type: number,
  where: SocketAddress,
  attach: (fd: number, address: Buffer) => number,
): number {
  const address = encodeAddress(reactor.system, where);
  if (address === undefined) return -constants.errno.EINVAL;
  const fd = reactor.open(familyOf(address), type);
  if (fd < 0) return fd;
  const status = attach(fd, address);
  if (status !== 0) reactor.close(fd);
  return status || fd;
}

/** Accepted sockets inherit these options from the listening socket. */
function tune(system: SystemCalls, fd: number, type: number, keepAlive: KeepAlive): number {
  if (type !== SOCK_STREAM) return 0;
  // A sandbox that lacks this option still works.
  system.setOption(fd, 'TCP_NOTSENT_LOWAT', BASE_BYTES);
  return (
    system.setOption(fd, 'TCP_NODELAY', 1) ||
    system.setOption(fd, 'SO_KEEPALIVE', 1) ||
    system.setOption(fd, 'TCP_KEEPIDLE', keepAlive.idleSeconds) ||
    system.setOption(fd, 'TCP_KEEPINTVL', keepAlive.intervalSeconds) ||
    system.setOption(fd, 'TCP_KEEPCNT', keepAlive.probes)
  );
}
