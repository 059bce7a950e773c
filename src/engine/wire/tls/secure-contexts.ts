import { constants, createHash, randomBytes } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { TlsParameters } from '../../../util/tls-parameters.js';
import { systemAuthorities } from './system-authorities.js';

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

export interface ClientContextOptions {
  /** PEM bundle; absent means the authorities of the system. */
  readonly ca?: string;
  /** The certificate to present when the server asks. */
  readonly keyPair?: KeyPair;
  readonly parameters?: TlsParameters | undefined;
}

/** Length of {@link ServerContextOptions.ticketKeys}. */
export const TICKET_KEY_BYTES = 48;

/** TLS 1.2 and later: RFC 8996 has retired the rest. */
const COMMON: SecureContextOptions = { minVersion: 'TLSv1.2' };

/**
 * Makes contexts and remembers those in use: parsing certificates and keys takes a millisecond or more, and a
 * configuration names the same ones again and again.
 */
export class SecureContexts {
  #ticketKeys: Buffer = randomBytes(TICKET_KEY_BYTES);
  readonly #byDigest = new Map<string, WeakRef<SecureContext>>();
  readonly #cleanup = new FinalizationRegistry<string>((digest) => {
    if (this.#byDigest.get(digest)?.deref() === undefined) this.#byDigest.delete(digest);
  });

  /** Throws what OpenSSL says when a PEM is bad or a key does not belong to its certificate. */
  server(options: Omit<ServerContextOptions, 'ticketKeys'>): SecureContext {
    return this.#remember(serverDigest(options), () =>
      createServerContext({ ...options, ticketKeys: this.#ticketKeys }),
    );
  }

  /**
   * For the contexts that there are and for later ones. All workers share the keys, so that a ticket of one is good at
   * another; who has a ticket of earlier keys makes a full handshake (RFC 9325 §3.4 wants them to change).
   */
  setTicketKeys(keys: Buffer): void {
    this.#ticketKeys = keys;
    // Contexts of clients issue no tickets.
    for (const context of this.#byDigest.values()) ticketsOf(context.deref())?.setTicketKeys(keys);
  }

  /** Throws what OpenSSL says. */
  client(options: ClientContextOptions): SecureContext {
    const { ca, keyPair, parameters } = options;
    const digest = digestOf('client', JSON.stringify(parameters), ca, keyPair?.chain, keyPair?.privateKey);
    return this.#remember(digest, () => createClientContext(options));
  }

  #remember(digest: string, create: () => SecureContext): SecureContext {
    const known = this.#byDigest.get(digest)?.deref();
    if (known !== undefined) return known;

    const context = create();
    this.#byDigest.set(digest, new WeakRef(context));
    this.#cleanup.register(context, digest);
    return context;
  }
}

/** What `tls.Server.setTicketKeys` calls; Node's type declaration leaves it open. */
function ticketsOf(context: SecureContext | undefined): { setTicketKeys(keys: Buffer): void } | undefined {
  return context?.context as { setTicketKeys(keys: Buffer): void } | undefined;
}

/** Throws what OpenSSL says when a PEM is bad or a key does not belong to its certificate. */
export function createServerContext(options: ServerContextOptions): SecureContext {
  const { keyPairs, clientCa, ticketKeys } = options;
  const { resumesSessions = true, ...handshake } = options.parameters ?? {};
  return createSecureContext({
    ...COMMON,
    cert: keyPairs.map(({ chain }) => chain),
    key: keyPairs.map(({ privateKey }) => privateKey),
    ...(clientCa === undefined ? {} : { ca: clientCa }),
    ticketKeys,
    sessionIdContext: sessionIdContext(options),
    honorCipherOrder: true,
    ...handshake,
    // A client must not make a server work for nothing by renegotiating (CVE-2011-1473).
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION | (resumesSessions ? 0 : constants.SSL_OP_NO_TICKET),
  });
}

/** Throws what OpenSSL says. */
export function createClientContext({ ca, keyPair, parameters }: ClientContextOptions): SecureContext {
  return createSecureContext({
    ...COMMON,
    ...parameters,
    ca: ca ?? [...systemAuthorities()],
    ...(keyPair === undefined ? {} : { cert: keyPair.chain, key: keyPair.privateKey }),
  });
}

/**
 * All contexts share their ticket keys. A session must not be resumed where other certificates are shown or other
 * client CAs are trusted (RFC 8446 section 4.6.1), so that goes into its context; 32 bytes are OpenSSL's limit.
 */
function sessionIdContext({ keyPairs, clientCa, parameters }: ServerContextOptions): string {
  return digestOf(
    'session',
    JSON.stringify(parameters),
    clientCa,
    ...keyPairs.map(({ chain }) => chain),
  ).slice(0, 32);
}

function serverDigest({ keyPairs, clientCa, parameters }: Omit<ServerContextOptions, 'ticketKeys'>): string {
  const pairs = keyPairs.flatMap(({ chain, privateKey }) => [chain, privateKey]);
  return digestOf('server', JSON.stringify(parameters), clientCa, ...pairs);
}

/** Each part goes in with its length, so that no two lists of parts are one text. */
function digestOf(...parts: readonly (string | undefined)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part === undefined ? '-;' : `${part.length};`).update(part ?? '');
  return hash.digest('hex');
}
