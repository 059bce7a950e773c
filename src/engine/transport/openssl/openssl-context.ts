import { hash } from 'node:crypto';
import { WeakCache } from '../../../shared/util/collections/weak-cache.js';
import { sessionIdContext } from '../tls/secure-contexts.js';
import type { ServerContext, ServerContextOptions } from '../tls/server-context.js';
import type { OpenSsl } from './library.js';
import { ParsedKeyPair } from './pem.js';
import { HandshakeSettings } from './handshake-settings.js';

const settingsByGroup = new WeakMap<
  NonNullable<ServerContextOptions['group']>,
  WeakCache<HandshakeSettings>
>();

/**
 * The TLS side of one server. An `SSL_CTX` takes more memory and time than a certificate, so servers with equal parameters
 * and client CAs share one. Each connection gets the certificates and the session ID context of its own server.
 */
export class OpenSslContext implements ServerContext {
  readonly #openssl: OpenSsl;
  readonly #settings: HandshakeSettings;
  readonly #keyPairs: readonly ParsedKeyPair[];
  readonly #sessionIdContext: string;

  /** Throws OpenSSL's error if a PEM is invalid or a key does not match its certificate. */
  constructor(openssl: OpenSsl, options: ServerContextOptions) {
    openssl.c.ERR_clear_error();
    this.#openssl = openssl;
    this.#settings = settingsOf(openssl, options);
    // Shared settings miss a rotation of the keys while no server uses them.
    this.setTicketKeys(options.ticketKeys);
    this.#keyPairs = options.keyPairs.map((pair) => new ParsedKeyPair(openssl, pair));
    this.#sessionIdContext = sessionIdContext(options);
    // A certificate that is too weak for the settings must fail now, and not in a client's handshake.
    openssl.c.SSL_free(this.createSession());
  }

  /** The `SSL_CTX`, from which QUIC copies the client CAs. It is valid while this object is reachable. */
  get pointer(): number {
    return this.#settings.pointer;
  }

  setTicketKeys(keys: Buffer): void {
    this.#settings.setTicketKeys(keys);
  }

  /** Returns an `SSL`, which the caller must free. */
  createSession(): number {
    const openssl = this.#openssl;
    const { c } = openssl;
    const id = this.#sessionIdContext;
    const ssl = c.SSL_new(this.#settings.pointer);
    openssl.check(ssl, 'session');
    if (c.SSL_set_session_id_context(ssl, id, id.length) === 1 && this.addCertificates(ssl)) return ssl;
    const failure = openssl.failure('certificate');
    c.SSL_free(ssl);
    throw failure;
  }

  /** Lets the connection `ssl` present the certificates of this server. Returns false if OpenSSL refuses one. */
  addCertificates(ssl: number): boolean {
    return this.#keyPairs.every((pair) => pair.addTo(ssl));
  }
}

function settingsOf(openssl: OpenSsl, options: ServerContextOptions): HandshakeSettings {
  const { group = {}, parameters, clientCa } = options;
  const known = settingsByGroup.get(group) ?? new WeakCache();
  settingsByGroup.set(group, known);
  const key = hash('sha256', JSON.stringify([parameters, clientCa]));
  return known.get(key, () => new HandshakeSettings(openssl, options));
}
