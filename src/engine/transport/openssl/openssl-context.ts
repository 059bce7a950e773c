import { constants, hkdfSync } from 'node:crypto';
import { DEFAULT_CIPHERS } from 'node:tls';
import type { TlsParameters } from '../../../shared/formats/tls/tls-parameters.js';
import { sessionIdContext } from '../tls/secure-contexts.js';
import type { KeyPair, ServerContext, ServerContextOptions } from '../tls/server-context.js';
import type { OpenSsl } from './library.js';

/** Commands of `SSL_CTX_ctrl`. */
const SET_MODE = 33;
const SET_SESSION_CACHE_MODE = 44;
const SET_TICKET_KEYS = 59;
const ADD_CHAIN_CERTIFICATE = 89;
const SET_MIN_VERSION = 123;
const SET_MAX_VERSION = 124;

const NO_AUTO_CHAIN = 0x8;
/** An intermediate CA in the bundle is a trust anchor (RFC 5280 section 6.1.1). */
const PARTIAL_CHAIN = 0x80000;
/** Releases the buffers of idle connections. */
const RELEASE_BUFFERS = 0x10;
const NO_CERTIFICATE_COMPRESSION = (1n << 33n) | (1n << 34n);
const VERSIONS = { 'TLSv1.2': 0x303, 'TLSv1.3': 0x304 } as const;
/** A key name, a signing key and an encryption key. */
const OWN_KEY_BYTES = 80;
/** Without a passphrase, OpenSSL would prompt for one on the terminal. */
const NO_PASSPHRASE = '';

/** Sessions keep their own references to the context, so it can be freed independently. */
const unused = new FinalizationRegistry<readonly [OpenSsl, number]>(([{ c }, context]) => {
  c.SSL_CTX_free(context);
});

/** An `SSL_CTX` that negotiates the same parameters as a Node context with the same options. */
export class OpenSslContext implements ServerContext {
  readonly #openssl: OpenSsl;
  readonly #context: number;

  /** Throws OpenSSL's error if a PEM is invalid or a key does not match its certificate. */
  constructor(openssl: OpenSsl, options: ServerContextOptions) {
    const { c } = openssl;
    const { keyPairs, clientCa, ticketKeys, parameters = {} } = options;
    c.ERR_clear_error();
    const context = c.SSL_CTX_new(c.TLS_server_method());
    this.#openssl = openssl;
    this.#context = context;
    this.#check(context, 'context');
    unused.register(this, [openssl, context]);
    // Without CAs the chain cannot be completed automatically, yet each handshake would try.
    c.SSL_CTX_ctrl(context, SET_MODE, RELEASE_BUFFERS | (clientCa === undefined ? NO_AUTO_CHAIN : 0), 0);
    c.SSL_CTX_set_alpn_select_cb(context, openssl.selectProtocol, 0);
    this.#setOptions(parameters);
    this.#setCiphers(parameters);
    // Session state is kept only in tickets, not in a server-side cache.
    c.SSL_CTX_ctrl(context, SET_SESSION_CACHE_MODE, 0, 0);
    const id = Buffer.from(sessionIdContext(options));
    this.#check(c.SSL_CTX_set_session_id_context(context, id, id.length), 'sessions');
    this.setTicketKeys(ticketKeys);
    for (const pair of keyPairs) this.#show(pair);
    if (clientCa !== undefined) this.#trust(clientCa);
  }

  /** The `SSL_CTX`, for QUIC to copy from. It is valid while this object is reachable. */
  get pointer(): number {
    return this.#context;
  }

  setTicketKeys(keys: Buffer): void {
    const own = Buffer.from(hkdfSync('sha256', keys, '', 'session tickets', OWN_KEY_BYTES));
    this.#check(
      this.#openssl.c.SSL_CTX_ctrl_bytes(this.#context, SET_TICKET_KEYS, own.length, own),
      'tickets',
    );
  }

  /** Returns an `SSL`, which the caller must free. */
  createSession(): number {
    const session = this.#openssl.c.SSL_new(this.#context);
    this.#check(session, 'session');
    return session;
  }

  #setOptions({ honorCipherOrder = true, resumesSessions = true }: TlsParameters): void {
    const { c } = this.#openssl;
    // Renegotiation is disabled, because a client could use it to waste the server's CPU (CVE-2011-1473).
    const options =
      constants.SSL_OP_NO_RENEGOTIATION |
      (honorCipherOrder ? constants.SSL_OP_CIPHER_SERVER_PREFERENCE : 0) |
      (resumesSessions ? 0 : constants.SSL_OP_NO_TICKET);
    c.SSL_CTX_set_options(this.#context, BigInt(options) | NO_CERTIFICATE_COMPRESSION);
    if (!resumesSessions) c.SSL_CTX_set_num_tickets(this.#context, 0);
  }

  /**
   * As in Node, one list names both the TLS 1.3 suites and the older ciphers. Without older ciphers, TLS 1.2 is
   * disabled.
   */
  #setCiphers({
    ciphers = DEFAULT_CIPHERS,
    minVersion = 'TLSv1.2',
    maxVersion = 'TLSv1.3',
  }: TlsParameters): void {
    const { c } = this.#openssl;
    const context = this.#context;
    const names = ciphers.split(':').filter((name) => name !== '');
    const { suites, older } = Object.groupBy(names, (name) => (/^!?TLS_/.test(name) ? 'suites' : 'older'));
    if (suites) this.#check(c.SSL_CTX_set_ciphersuites(context, suites.join(':')), 'ciphers');
    if (older) this.#check(c.SSL_CTX_set_cipher_list(context, older.join(':')), 'ciphers');
    this.#check(
      c.SSL_CTX_ctrl(context, SET_MIN_VERSION, VERSIONS[older ? minVersion : 'TLSv1.3'], 0),
      'version',
    );
    this.#check(c.SSL_CTX_ctrl(context, SET_MAX_VERSION, VERSIONS[maxVersion], 0), 'version');
  }

  #show({ chain, privateKey }: KeyPair): void {
    const { c } = this.#openssl;
    const context = this.#context;
    this.#forEachCertificate(chain, (certificate, isFirst) =>
      isFirst
        ? c.SSL_CTX_use_certificate(context, certificate)
        : c.SSL_CTX_ctrl(context, ADD_CHAIN_CERTIFICATE, 1, certificate),
    );
    this.#reading(privateKey, (bio) => {
      const key = c.PEM_read_bio_PrivateKey(bio, 0, 0, NO_PASSPHRASE);
      this.#check(key, 'key');
      const status = c.SSL_CTX_use_PrivateKey(context, key);
      c.EVP_PKEY_free(key);
      this.#check(status, 'key');
    });
  }

  #trust(authorities: string): void {
    const { c } = this.#openssl;
    const store = c.SSL_CTX_get_cert_store(this.#context);
    this.#check(c.X509_STORE_set_flags(store, PARTIAL_CHAIN), 'authorities');
    this.#forEachCertificate(
      authorities,
      (certificate) =>
        c.X509_STORE_add_cert(store, certificate) && c.SSL_CTX_add_client_CA(this.#context, certificate),
    );
  }

  /** There must be at least one certificate. `use` takes its own reference, and returns 0 on failure. */
  #forEachCertificate(pem: string, use: (certificate: number, isFirst: boolean) => number): void {
    const { c } = this.#openssl;
    this.#reading(pem, (bio) => {
      for (let isFirst = true; ; isFirst = false) {
        const certificate = c.PEM_read_bio_X509_AUX(bio, 0, 0, NO_PASSPHRASE);
        if (certificate === 0) {
          const failure = this.#openssl.failure('certificate');
          if (isFirst || !failure.message.endsWith('no start line')) throw failure;
          return;
        }
        const status = use(certificate, isFirst);
        c.X509_free(certificate);
        this.#check(status, 'certificate');
      }
    });
  }

  #reading(text: string, read: (bio: number) => void): void {
    const { c } = this.#openssl;
    const bytes = Buffer.from(text);
    const bio = this.#openssl.createBio();
    try {
      c.BIO_write(bio, bytes, bytes.length);
      read(bio);
    } finally {
      c.BIO_free(bio);
    }
  }

  #check(result: number, what: string): void {
    if (result === 0) throw this.#openssl.failure(what);
  }
}
