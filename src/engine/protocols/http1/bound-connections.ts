import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { type BoundConnection, ConnectionLogins } from '../../pipeline/exchange/client/connection-logins.js';
import { FRESH, type OutboundRequest } from '../../pipeline/exchange/contracts/upstream.js';
import type { Http1UpstreamConnection } from './upstream-connection.js';

interface Binding extends BoundConnection {
  readonly logins: ConnectionLogins;
}

/** The connections to one endpoint that carry a login, and so never return to the shared pool. */
export class BoundConnections {
  readonly #bindings = new Map<Http1UpstreamConnection, Binding>();
  readonly #idle = new Map<ConnectionLogins, readonly Http1UpstreamConnection[]>();

  /** Any other connection would lose the login, so this one is used even if the backend might close it soon. */
  take({ head, sender, reuse }: OutboundRequest): Http1UpstreamConnection | undefined {
    const logins = sender?.context.logins;
    if (reuse === FRESH || logins?.isAttached(head.fields) !== true) return undefined;
    const connection = this.#idle.get(logins)?.at(-1);
    if (connection) this.#leaveIdle(logins, connection);
    return connection;
  }

  /** Called after a request with such credentials has begun on the connection. */
  bind(connection: Http1UpstreamConnection, { sender }: OutboundRequest): void {
    const upstream = sender?.backend?.upstream?.key;
    // A mirror or an authentication subrequest has no client connection that could keep the login.
    if (!sender || upstream === undefined) connection.retire();
    else if (!this.#bindings.has(connection)) {
      const logins = (sender.context.logins ??= new ConnectionLogins());
      const retire = (): void => {
        connection.retire();
      };
      const binding = { logins, upstream, endpoint: addressOf(connection.endpoint), retire };
      this.#bindings.set(connection, binding);
      logins.add(binding);
    }
  }

  /** Keeps an idle connection for its client. Returns false if it is not bound. */
  keep(connection: Http1UpstreamConnection): boolean {
    const logins = this.#bindings.get(connection)?.logins;
    if (logins) this.#idle.set(logins, [...(this.#idle.get(logins) ?? []), connection]);
    return logins !== undefined;
  }

  forget(connection: Http1UpstreamConnection): void {
    const binding = this.#bindings.get(connection);
    if (!binding) return;
    this.#bindings.delete(connection);
    binding.logins.delete(binding);
    this.#leaveIdle(binding.logins, connection);
  }

  #leaveIdle(logins: ConnectionLogins, connection: Http1UpstreamConnection): void {
    const rest = this.#idle.get(logins)?.filter((other) => other !== connection) ?? [];
    if (rest.length > 0) this.#idle.set(logins, rest);
    else this.#idle.delete(logins);
  }
}
