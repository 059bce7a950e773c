import type { Server } from '../../../../shared/ir/listener.js';
import type { ClientTrust, ClientValidation, ServerTls } from '../../../../shared/ir/tls.js';

/** The server name of a TLS connection, and the settings with which its handshake was made. */
export interface Handshake {
  /** The SNI name, or `''` if the client sent none. */
  readonly serverName: string;
  readonly clientValidation: ClientValidation['mode'] | undefined;
  /** The CAs of the Gateway for client certificates, with their revocation lists. */
  readonly clientCa: ClientTrust | undefined;
  readonly parameters: ServerTls['parameters'];
}

export function handshakeOf(serverName: string, { tls, ingress }: Server): Handshake {
  return {
    serverName,
    clientValidation: tls?.clientValidation?.mode,
    // The CA bundle of an Ingress class merges the CAs of all its namespaces, so a certificate that it
    // verifies is not proof for any particular route.
    clientCa: ingress ? undefined : tls?.clientValidation,
    parameters: tls?.parameters,
  };
}
