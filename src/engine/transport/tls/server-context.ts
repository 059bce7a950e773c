import type { TlsParameters } from '../../../formats/tls/tls-parameters.js';

/** One certificate chain with its key, both PEM; the leaf comes first. */
export interface KeyPair {
  readonly chain: string;
  readonly privateKey: string;
}

export interface ServerContextOptions {
  /** At least one, and at most one for each type of key: OpenSSL chooses what the client can verify. See `CertificateChoice`. */
  readonly keyPairs: readonly KeyPair[];
  /**
   * PEM bundle of the CAs that client certificates are verified with, when clients must have one. Where every
   * certificate is accepted it must be absent: after a signature that does not verify OpenSSL's queue holds an error
   * that Node takes for one of the connection.
   */
  readonly clientCa?: string;
  /** 48 bytes that session tickets are encrypted with. */
  readonly ticketKeys: Buffer;
  readonly parameters?: TlsParameters | undefined;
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
