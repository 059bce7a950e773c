import { constants } from 'node:crypto';
import type { ClientValidation } from '../../../shared/ir/tls.js';
import { lazy } from '../../../shared/util/lazy.js';
import { loadKoffi } from '../../transport/load-koffi.js';
import { OpenSslContext } from '../../transport/openssl/openssl-context.js';
import type { ServerTlsOptions } from '../../transport/transport.js';
import { loadQuic, type QuicLibrary } from './library.js';

/** Commands of `SSL_CTX_ctrl` and `SSL_ctrl`. */
const SET_SESSION_CACHE_MODE = 44;
const SET_VERIFY_STORE = 106;
const VERIFY_PEER = 1;
const FAIL_WITHOUT_CERTIFICATE = 2;
const SERVER_NAME_EXTENSION = 0;
/** In that extension: the length of the list, the type of the name and its length (RFC 6066 section 3). */
const NAME_AT = 5;
const MAX_NAME_BYTES = 255;

/** What a handshake shows and demands: the same options as over TCP. */
export interface QuicTls extends Pick<ServerTlsOptions, 'context' | 'clientCertificate'> {
  /** TLS 1.3 suites, separated by colons. Empty: OpenSSL's defaults. */
  readonly cipherSuites: string;
  readonly clientValidation?: ClientValidation | undefined;
}

/** Returns undefined to refuse the handshake of the connection `ssl`. */
type ChooseTls = (ssl: number, serverName: string) => QuicTls | undefined;

/** Throws where Node's OpenSSL has no QUIC server. */
export const loadHandshakes = lazy(() => new Handshakes(loadQuic()));

/**
 * The one QUIC context of a thread. It has no certificate: OpenSSL cannot switch the context of a QUIC connection, so each
 * connection gets the certificates and CAs of the TCP context that its server name selects.
 *
 * Sessions are never resumed. That also rules out 0-RTT, and resuming past the client validation of another server.
 */
export class Handshakes {
  readonly context: number;
  /** Set by whoever lets OpenSSL process datagrams. */
  choose: ChooseTls | undefined;
  readonly #library: QuicLibrary;

  constructor(library: QuicLibrary) {
    const { openssl, q } = library;
    const { c } = openssl;
    const koffi = loadKoffi();
    this.#library = library;
    this.context = c.SSL_CTX_new(q.OSSL_QUIC_server_method());
    if (this.context === 0) throw openssl.failure('QUIC context');
    c.SSL_CTX_set_options(this.context, constants.SSL_OP_NO_TICKET);
    c.SSL_CTX_set_num_tickets(this.context, 0);
    c.SSL_CTX_ctrl(this.context, SET_SESSION_CACHE_MODE, 0, 0);
    c.SSL_CTX_set_alpn_select_cb(this.context, openssl.selectProtocol, 0);
    const onHello = (ssl: number): number => Number(this.#onHello(ssl));
    q.SSL_CTX_set_client_hello_cb(
      this.context,
      koffi.register(onHello, koffi.pointer(koffi.proto('int', ['uintptr_t']))),
      0,
    );
  }

  #onHello(ssl: number): boolean {
    const name = this.#serverName(ssl);
    const tls = name === undefined ? undefined : this.choose?.(ssl, name);
    if (!(tls?.context instanceof OpenSslContext)) return false;
    const { pointer } = tls.context;
    if (tls.cipherSuites !== '' && this.#library.q.SSL_set_ciphersuites(ssl, tls.cipherSuites) !== 1)
      return false;
    return tls.context.addCertificates(ssl) && this.#requestCertificate(ssl, pointer, tls);
  }

  /** `''` if the client names none; undefined if the extension is malformed. */
  #serverName(ssl: number): string | undefined {
    const { q, scratch } = this.#library;
    if (q.SSL_client_hello_get0_ext(ssl, SERVER_NAME_EXTENSION, scratch.address, scratch.address + 8) !== 1)
      return '';
    const length = scratch.get(1);
    if (length <= NAME_AT || length > NAME_AT + MAX_NAME_BYTES) return undefined;
    const extension = Buffer.alloc(length);
    q.memcpy(extension, scratch.get(0), length);
    return extension.toString('latin1', NAME_AT).toLowerCase();
  }

  #requestCertificate(ssl: number, context: number, { clientCertificate }: QuicTls): boolean {
    const { openssl, q } = this.#library;
    const { c } = openssl;
    if (clientCertificate === 'request') c.SSL_set_verify(ssl, VERIFY_PEER, openssl.acceptEverybody);
    if (clientCertificate !== 'require') return true;
    c.SSL_set_verify(ssl, VERIFY_PEER | FAIL_WITHOUT_CERTIFICATE, 0);
    q.SSL_set_client_CA_list(ssl, q.SSL_dup_CA_list(q.SSL_CTX_get_client_CA_list(context)));
    return c.SSL_ctrl(ssl, SET_VERIFY_STORE, 1, c.SSL_CTX_get_cert_store(context)) === 1;
  }
}
