import { isIP } from 'node:net';
import { resolveHost } from './resolve-host.js';
import { toTransportError } from './transport-faults.js';
import type { Connection, ConnectOptions, FaultReport, ListenOptions, TransportError } from './transport.js';

interface Unopened {
  open(address: string, port: number): void;
  fail(error: TransportError): void;
}

/** Opens the connection immediately for an IP address, or after resolution for a host name. */
export function openResolved(connection: Unopened, options: ConnectOptions): void {
  const { address, port } = options;
  if (isIP(address) !== 0) {
    connection.open(address, port);
    return;
  }
  resolveHost(options, (error, resolved) => {
    if (error === null) connection.open(resolved, port);
    else connection.fail(toTransportError(error));
  });
}

/** Passes the connection to the listener's callback. An exception there affects only this connection. */
export function acceptWith(options: ListenOptions, connection: Connection, report: FaultReport): void {
  try {
    options.accept(connection);
  } catch (error) {
    report({ code: 'ERR_HANDLER_FAULT', error });
    connection.destroy();
  }
}
