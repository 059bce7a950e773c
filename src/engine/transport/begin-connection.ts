import type { Connection, FaultReport, ListenOptions } from './transport.js';

/** Passes the connection to the listener's callback. An exception there affects only this connection. */
export function acceptWith(options: ListenOptions, connection: Connection, report: FaultReport): void {
  try {
    options.accept(connection);
  } catch (error) {
    report({ code: 'ERR_HANDLER_FAULT', error });
    connection.destroy();
  }
}
