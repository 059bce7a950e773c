import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import {
  type BoundConnection,
  confirmsLogin,
  ConnectionLogins,
  logsInConnection,
} from '../../pipeline/exchange/authentication/connection-logins.js';
import {
  FRESH,
  type OutboundRequest,
  type UpstreamHandler,
} from '../../pipeline/exchange/backend/upstream.js';
import type { Http1UpstreamConnection } from './upstream-connection.js';

interface Binding extends BoundConnection {
  readonly logins: ConnectionLogins;
  isConfirmed: boolean;
}

/** The connections to one endpoint that carry a login, and so never return to the shared pool. */
export class BoundConnections {
  readonly #bindings = new Map<Http1UpstreamConnection, Binding>();
  readonly #idle = new Map<ConnectionLogins, readonly Http1UpstreamConnection[]>();

  /** Any other connection would lose the login, so this one is used even if the backend might close it soon. */
  take({ head, sender, reuse }: OutboundRequest): Http1UpstreamConnection | undefined {
    const logins = sender?.context.logins;
    if (reuse === FRESH || !sender || !logins) return undefined;
    const { address } = sender.client;
    if (!logins.isAttached(head.fields, address) && !logsInConnection(head.fields)) return undefined;
    const connection = this.#idle.get(logins)?.findLast((one) => this.#bindings.get(one)?.client === address);
    if (connection) this.#leaveIdle(logins, connection);
    return connection;
  }

  /** Sends a request with such credentials, and binds the connection to its client. */
  begin(connection: Http1UpstreamConnection, request: OutboundRequest, handler: UpstreamHandler): void {
    const binding = this.#bindings.get(connection) ?? this.#bind(connection, request);
    connection.begin(request, binding ? confirming(binding, handler) : handler);
    if (!binding) connection.retire();
  }

  #bind(connection: Http1UpstreamConnection, { sender }: OutboundRequest): Binding | undefined {
    const upstream = sender?.backend?.upstream?.key;
    // A mirror or an authentication subrequest has no client connection that could keep the login.
    if (!sender || upstream === undefined) return undefined;
    const binding = {
      logins: (sender.context.logins ??= new ConnectionLogins()),
      client: sender.client.address,
      upstream,
      endpoint: addressOf(connection.endpoint),
      isConfirmed: false,
      retire: (): void => {
        connection.retire();
      },
    };
    this.#bindings.set(connection, binding);
    binding.logins.add(binding);
    return binding;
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

/** Passes everything on to the handler, and records whether the response confirms the login. */
function confirming(binding: Binding, handler: UpstreamHandler): Required<UpstreamHandler> {
  return {
    onUpstreamHead: (head, chunk) => {
      binding.isConfirmed ||= confirmsLogin(head.fields);
      return handler.onUpstreamHead(head, chunk);
    },
    onUpstreamInformational: handler.onUpstreamInformational.bind(handler),
    onUpstreamData: handler.onUpstreamData.bind(handler),
    onUpstreamTrailers: handler.onUpstreamTrailers.bind(handler),
    onUpstreamDrain: handler.onUpstreamDrain.bind(handler),
    onUpstreamFailure: handler.onUpstreamFailure.bind(handler),
    onUpstreamSilent: () => handler.onUpstreamSilent?.(),
  };
}
