import { isIPv6 } from 'node:net';

import { AF_INET, AF_INET6, SOCK_STREAM } from '../../transport/epoll/system-calls.js';
import { availableSystemCalls } from '../../transport/tcp-info.js';
import type { ConnectOptions } from '../../transport/transport.js';

/**
 * Opens a socket that delays the last ACK of the TCP handshake, for up to 200 ms, and closes with a reset. The server never
 * accepts such a connection, so it does not count it as an aborted login, as MariaDB would. HAProxy checks in the same way.
 * Returns undefined if the check needs a TLS handshake, or the system calls are unavailable.
 */
export function halfOpenSocket({ address, tls }: ConnectOptions): number | undefined {
  const system = tls ? null : availableSystemCalls();
  const fd = system?.socket(isIPv6(address) ? AF_INET6 : AF_INET, SOCK_STREAM) ?? -1;
  if (fd < 0) return undefined;
  system?.setOption(fd, 'TCP_QUICKACK', 0);
  system?.setOption(fd, 'SO_LINGER', 1);
  return fd;
}
