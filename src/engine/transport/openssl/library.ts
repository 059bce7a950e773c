/**
 * The OpenSSL library inside Node, called directly. Only the files of this folder hold its pointers, each in
 * one object that frees it once. JavaScript memory is lent for the duration of a call, with a length taken
 * from its buffer.
 */
import type Koffi from 'koffi';
import { lazy } from '../../../shared/util/lazy.js';
import { loadKoffi } from '../load-koffi.js';
import type { TransportError } from '../transport-error.js';

/** `uintptr_t` represents a pointer to an OpenSSL object. */
const PROTOTYPES = {
  ERR_clear_error: 'void ERR_clear_error()',
  ERR_peek_error: 'unsigned long ERR_peek_error()',
  ERR_reason_error_string: 'const char *ERR_reason_error_string(unsigned long)',

  BIO_s_mem: 'uintptr_t BIO_s_mem()',
  BIO_new: 'uintptr_t BIO_new(uintptr_t)',
  BIO_up_ref: 'int BIO_up_ref(uintptr_t)',
  BIO_free: 'int BIO_free(uintptr_t)',
  BIO_write: 'int BIO_write(uintptr_t, void *, int)',
  BIO_write_at: 'int BIO_write(uintptr_t, uintptr_t, int)',
  BIO_read: 'int BIO_read(uintptr_t, void *, int)',
  BIO_ctrl: 'long BIO_ctrl(uintptr_t, int, long, uintptr_t)',

  PEM_read_bio_X509_AUX: 'uintptr_t PEM_read_bio_X509_AUX(uintptr_t, uintptr_t, uintptr_t, const char *)',
  PEM_read_bio_PrivateKey: 'uintptr_t PEM_read_bio_PrivateKey(uintptr_t, uintptr_t, uintptr_t, const char *)',
  EVP_PKEY_free: 'void EVP_PKEY_free(uintptr_t)',
  X509_free: 'void X509_free(uintptr_t)',
  X509_check_private_key: 'int X509_check_private_key(uintptr_t, uintptr_t)',
  X509_STORE_add_cert: 'int X509_STORE_add_cert(uintptr_t, uintptr_t)',
  X509_STORE_set_flags: 'int X509_STORE_set_flags(uintptr_t, unsigned long)',
  X509_STORE_new: 'uintptr_t X509_STORE_new()',
  X509_STORE_free: 'void X509_STORE_free(uintptr_t)',
  X509_STORE_CTX_new: 'uintptr_t X509_STORE_CTX_new()',
  X509_STORE_CTX_free: 'void X509_STORE_CTX_free(uintptr_t)',
  X509_STORE_CTX_init: 'int X509_STORE_CTX_init(uintptr_t, uintptr_t, uintptr_t, uintptr_t)',
  X509_STORE_CTX_set_default: 'int X509_STORE_CTX_set_default(uintptr_t, const char *)',
  X509_STORE_CTX_get0_param: 'uintptr_t X509_STORE_CTX_get0_param(uintptr_t)',
  X509_STORE_CTX_get0_chain: 'uintptr_t X509_STORE_CTX_get0_chain(uintptr_t)',
  X509_STORE_CTX_get_error: 'int X509_STORE_CTX_get_error(uintptr_t)',
  X509_STORE_CTX_get_num_untrusted: 'int X509_STORE_CTX_get_num_untrusted(uintptr_t)',
  X509_VERIFY_PARAM_set_auth_level: 'void X509_VERIFY_PARAM_set_auth_level(uintptr_t, int)',
  X509_verify_cert: 'int X509_verify_cert(uintptr_t)',
  X509_verify_cert_error_string: 'const char *X509_verify_cert_error_string(long)',
  X509_get_subject_name: 'uintptr_t X509_get_subject_name(uintptr_t)',
  X509_get_issuer_name: 'uintptr_t X509_get_issuer_name(uintptr_t)',
  X509_NAME_print_ex: 'int X509_NAME_print_ex(uintptr_t, uintptr_t, int, unsigned long)',
  d2i_X509_bio: 'uintptr_t d2i_X509_bio(uintptr_t, uintptr_t)',
  i2d_X509_bio: 'int i2d_X509_bio(uintptr_t, uintptr_t)',
  OPENSSL_sk_new_null: 'uintptr_t OPENSSL_sk_new_null()',
  OPENSSL_sk_push: 'int OPENSSL_sk_push(uintptr_t, uintptr_t)',
  OPENSSL_sk_free: 'void OPENSSL_sk_free(uintptr_t)',
  OPENSSL_sk_num: 'int OPENSSL_sk_num(uintptr_t)',
  OPENSSL_sk_value: 'uintptr_t OPENSSL_sk_value(uintptr_t, int)',

  TLS_server_method: 'uintptr_t TLS_server_method()',
  SSL_CTX_new: 'uintptr_t SSL_CTX_new(uintptr_t)',
  SSL_CTX_free: 'void SSL_CTX_free(uintptr_t)',
  SSL_CTX_ctrl: 'long SSL_CTX_ctrl(uintptr_t, int, long, uintptr_t)',
  SSL_CTX_ctrl_bytes: 'long SSL_CTX_ctrl(uintptr_t, int, long, void *)',
  SSL_CTX_set_options: 'uint64_t SSL_CTX_set_options(uintptr_t, uint64_t)',
  SSL_CTX_set_cipher_list: 'int SSL_CTX_set_cipher_list(uintptr_t, const char *)',
  SSL_CTX_set_ciphersuites: 'int SSL_CTX_set_ciphersuites(uintptr_t, const char *)',
  SSL_CTX_set_num_tickets: 'int SSL_CTX_set_num_tickets(uintptr_t, size_t)',
  SSL_CTX_set_alpn_select_cb: 'void SSL_CTX_set_alpn_select_cb(uintptr_t, uintptr_t, uintptr_t)',
  SSL_CTX_get_cert_store: 'uintptr_t SSL_CTX_get_cert_store(uintptr_t)',
  SSL_CTX_add_client_CA: 'int SSL_CTX_add_client_CA(uintptr_t, uintptr_t)',

  SSL_new: 'uintptr_t SSL_new(uintptr_t)',
  SSL_free: 'void SSL_free(uintptr_t)',
  SSL_ctrl: 'long SSL_ctrl(uintptr_t, int, long, uintptr_t)',
  SSL_use_cert_and_key: 'int SSL_use_cert_and_key(uintptr_t, uintptr_t, uintptr_t, uintptr_t, int)',
  SSL_set_session_id_context: 'int SSL_set_session_id_context(uintptr_t, const char *, unsigned int)',
  SSL_set_bio: 'void SSL_set_bio(uintptr_t, uintptr_t, uintptr_t)',
  SSL_set_verify: 'void SSL_set_verify(uintptr_t, int, uintptr_t)',
  SSL_accept: 'int SSL_accept(uintptr_t)',
  SSL_read: 'int SSL_read(uintptr_t, void *, int)',
  SSL_write: 'int SSL_write(uintptr_t, void *, int)',
  SSL_shutdown: 'int SSL_shutdown(uintptr_t)',
  SSL_get_error: 'int SSL_get_error(uintptr_t, int)',
  SSL_pending: 'int SSL_pending(uintptr_t)',
  SSL_select_next_proto:
    'int SSL_select_next_proto(uintptr_t, uintptr_t, void *, unsigned int, uintptr_t, unsigned int)',
  SSL_get0_alpn_selected: 'void SSL_get0_alpn_selected(uintptr_t, void *, void *)',
  SSL_get0_peer_certificate: 'uintptr_t SSL_get0_peer_certificate(uintptr_t)',
  SSL_get0_verified_chain: 'uintptr_t SSL_get0_verified_chain(uintptr_t)',
  SSL_get_verify_result: 'long SSL_get_verify_result(uintptr_t)',
  SSL_get_version: 'const char *SSL_get_version(uintptr_t)',
  SSL_get_current_cipher: 'uintptr_t SSL_get_current_cipher(uintptr_t)',
  SSL_CIPHER_get_name: 'const char *SSL_CIPHER_get_name(uintptr_t)',
  SSL_session_reused: 'int SSL_session_reused(uintptr_t)',
} as const;

type Value = number | bigint | string | ArrayBufferView;
type Functions = {
  readonly [Name in keyof typeof PROTOTYPES]: (
    ...values: readonly Value[]
  ) => (typeof PROTOTYPES)[Name] extends `const char *${string}` ? string | null : number;
};

const BIO_CTRL_RESET = 1;
const BIO_CTRL_PENDING = 10;
const NPN_NEGOTIATED = 1;
const EXTENSION = { ok: 0, fatal: 2, ignored: 3 } as const;
const NOTHING = Buffer.alloc(0);

/** Throws if Node does not export its OpenSSL symbols. */
export const loadOpenSsl = lazy(() => new OpenSsl(loadKoffi()));

let isCallable: boolean | undefined;

/** Returns false if koffi's binary is missing, or Node does not export its OpenSSL symbols. */
export function canCallOpenSsl(): boolean {
  try {
    isCallable ??= Boolean(loadOpenSsl());
  } catch {
    isCallable = false;
  }
  return isCallable;
}

export class OpenSsl {
  readonly c: Functions;
  /** The ProtocolNameList for the current handshake, from which `selectProtocol` chooses. */
  protocols: Buffer = NOTHING;
  /** Functions for OpenSSL to call. */
  readonly selectProtocol: bigint;
  readonly acceptEverybody: bigint;
  readonly #koffi: typeof Koffi;

  constructor(koffi: typeof Koffi) {
    const library = koffi.load(null);
    const functions = Object.entries(PROTOTYPES).map(([name, prototype]) => [name, library.func(prototype)]);
    this.#koffi = koffi;
    this.c = { ...(Object.fromEntries(functions) as Functions) };
    const register = (parameters: string[], callback: (...values: number[]) => number): bigint =>
      koffi.register(callback, koffi.pointer(koffi.proto('int', parameters)));
    this.acceptEverybody = register([], () => 1);
    this.selectProtocol = register(
      ['uintptr_t', 'uintptr_t', 'uintptr_t', 'uintptr_t', 'unsigned int'],
      (...[, name = 0, nameLength = 0, offered = 0, length = 0]) => {
        const { protocols } = this;
        if (protocols.length === 0) return EXTENSION.ignored;
        const found = this.c.SSL_select_next_proto(
          name,
          nameLength,
          protocols,
          protocols.length,
          offered,
          length,
        );
        return found === NPN_NEGOTIATED ? EXTENSION.ok : EXTENSION.fatal;
      },
    );
  }

  /** The memory address of the buffer, valid while the buffer is referenced. */
  addressOf(buffer: Buffer): number {
    return Number(this.#koffi.address(buffer));
  }

  /** Reads `length` bytes as text from an address that OpenSSL returned. */
  textAt(address: bigint, length: number): string {
    return String(this.#koffi.decode(address, 'char', length));
  }

  /** A queue of bytes in memory. */
  createBio(): number {
    const bio = this.c.BIO_new(this.c.BIO_s_mem());
    if (bio === 0) throw this.failure('memory');
    return bio;
  }

  pending(bio: number): number {
    return this.c.BIO_ctrl(bio, BIO_CTRL_PENDING, 0, 0);
  }

  clear(bio: number): void {
    this.c.BIO_ctrl(bio, BIO_CTRL_RESET, 0, 0);
  }

  /** Removes and returns all bytes in the BIO. */
  takeAll(bio: number): Buffer {
    const bytes = Buffer.alloc(this.pending(bio));
    this.c.BIO_read(bio, bytes, bytes.length);
    return bytes;
  }

  /**
   * Returns why the last call failed, with the code that Node would use. Clears the thread's error queue, which Node
   * shares.
   */
  takeError(): TransportError {
    const message = this.c.ERR_reason_error_string(this.c.ERR_peek_error()) ?? 'unknown error';
    this.c.ERR_clear_error();
    return { code: `ERR_SSL_${message.toUpperCase().replaceAll(/\W+/g, '_')}`, message };
  }

  /** Throws OpenSSL's error if a call has returned 0. */
  check(result: number, what: string): void {
    if (result === 0) throw this.failure(what);
  }

  /** Like `takeError`, but returns an Error to throw. */
  failure(what: string): Error {
    const { code, message } = this.takeError();
    return Object.assign(new Error(`${what}: ${message}`), { code });
  }
}
