import type { TlsParameters } from '../../../shared/formats/tls/tls-parameters.js';

/** One certificate chain with its key, both PEM; the leaf comes first. */
export interface KeyPair {
  readonly chain: string;
  readonly privateKey: string;
}

export interface ServerContextOptions {
  /** At least one, and at most one for each type of key: OpenSSL chooses what the client can verify. See `CertificateChoice`. */
  readonly keyPairs: readonly KeyPair[];
  /**
   * The PEM bundle of the CAs that verify client certificates, if these are required. It must be absent if
   * every certificate is accepted: a failed signature check leaves an error in OpenSSL's queue, which Node
   * mistakes for a connection error.
   */
  readonly clientCa?: string;
  /** 48 bytes that session tickets are encrypted with. */
  readonly ticketKeys: Buffer;
  readonly parameters?: TlsParameters | undefined;
  /** The contexts of one group always have the same ticket keys, so a transport may share their settings. */
  readonly group?: object;
}

/** Length of {@link ServerContextOptions.ticketKeys}. */
export const TICKET_KEY_BYTES = 48;

/**
 * The certificates and trusted CAs of a server, for the connections of the transport that created the
 * context.
 */
export interface ServerContext {
  setTicketKeys(keys: Buffer): void;
}
