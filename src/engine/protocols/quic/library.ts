/** The QUIC functions of OpenSSL 3.5. They are bound when the first listener needs them. */
import { compareVersions } from '../../../shared/util/version.js';
import { loadKoffi } from '../../transport/load-koffi.js';
import { loadOpenSsl, type OpenSsl } from '../../transport/openssl/library.js';

/** `uintptr_t` stands for a pointer to something of OpenSSL's. */
const PROTOTYPES = {
  memcpy: 'uintptr_t memcpy(void *, uintptr_t, size_t)',
  BIO_s_dgram_mem: 'uintptr_t BIO_s_dgram_mem()',
  BIO_sendmmsg: 'int BIO_sendmmsg(uintptr_t, uintptr_t, size_t, size_t, uint64_t, uintptr_t)',
  BIO_recvmmsg: 'int BIO_recvmmsg(uintptr_t, uintptr_t, size_t, size_t, uint64_t, uintptr_t)',

  OSSL_QUIC_server_method: 'uintptr_t OSSL_QUIC_server_method()',
  SSL_CTX_set_client_hello_cb: 'void SSL_CTX_set_client_hello_cb(uintptr_t, uintptr_t, uintptr_t)',
  SSL_CTX_get_client_CA_list: 'uintptr_t SSL_CTX_get_client_CA_list(uintptr_t)',
  SSL_client_hello_get0_ext: 'int SSL_client_hello_get0_ext(uintptr_t, unsigned int, uintptr_t, uintptr_t)',
  SSL_dup_CA_list: 'uintptr_t SSL_dup_CA_list(uintptr_t)',
  SSL_set_client_CA_list: 'void SSL_set_client_CA_list(uintptr_t, uintptr_t)',
  SSL_set_ciphersuites: 'int SSL_set_ciphersuites(uintptr_t, const char *)',

  SSL_new_listener: 'uintptr_t SSL_new_listener(uintptr_t, uint64_t)',
  SSL_listen: 'int SSL_listen(uintptr_t)',
  SSL_set_blocking_mode: 'int SSL_set_blocking_mode(uintptr_t, int)',
  SSL_handle_events: 'int SSL_handle_events(uintptr_t)',
  SSL_get_event_timeout: 'int SSL_get_event_timeout(uintptr_t, uintptr_t, uintptr_t)',
  SSL_get_accept_connection_queue_len: 'size_t SSL_get_accept_connection_queue_len(uintptr_t)',
  SSL_accept_connection: 'uintptr_t SSL_accept_connection(uintptr_t, uint64_t)',

  SSL_set_default_stream_mode: 'int SSL_set_default_stream_mode(uintptr_t, uint32_t)',
  SSL_set_incoming_stream_policy: 'int SSL_set_incoming_stream_policy(uintptr_t, int, uint64_t)',
  SSL_set_value_uint: 'int SSL_set_value_uint(uintptr_t, uint32_t, uint32_t, uint64_t)',
  SSL_get_value_uint: 'int SSL_get_value_uint(uintptr_t, uint32_t, uint32_t, uintptr_t)',
  SSL_set_msg_callback: 'void SSL_set_msg_callback(uintptr_t, uintptr_t)',
  SSL_is_init_finished: 'int SSL_is_init_finished(uintptr_t)',
  SSL_get_conn_close_info: 'int SSL_get_conn_close_info(uintptr_t, uintptr_t, size_t)',
  SSL_shutdown_ex: 'int SSL_shutdown_ex(uintptr_t, uint64_t, uintptr_t, size_t)',

  SSL_accept_stream: 'uintptr_t SSL_accept_stream(uintptr_t, uint64_t)',
  SSL_new_stream: 'uintptr_t SSL_new_stream(uintptr_t, uint64_t)',
  SSL_get_stream_id: 'uint64_t SSL_get_stream_id(uintptr_t)',
  SSL_get_stream_read_state: 'int SSL_get_stream_read_state(uintptr_t)',
  SSL_get_stream_write_state: 'int SSL_get_stream_write_state(uintptr_t)',
  SSL_pending: 'int SSL_pending(uintptr_t)',
  SSL_read_ex: 'int SSL_read_ex(uintptr_t, void *, size_t, uintptr_t)',
  SSL_write_ex2: 'int SSL_write_ex2(uintptr_t, void *, size_t, uint64_t, uintptr_t)',
  SSL_stream_conclude: 'int SSL_stream_conclude(uintptr_t, uint64_t)',
  SSL_stream_reset: 'int SSL_stream_reset(uintptr_t, uintptr_t, size_t)',
} as const;

type Functions = {
  readonly [Name in keyof typeof PROTOTYPES]: (
    ...values: readonly (number | bigint | string | Buffer)[]
  ) => number;
};

/** Memory whose address OpenSSL is given. A buffer of its own is never moved by the garbage collector. */
export class NativeMemory {
  readonly bytes: Buffer;
  readonly address: number;
  readonly #words: Uint32Array;

  constructor(openssl: OpenSsl, length: number) {
    const memory = new ArrayBuffer(length);
    this.bytes = Buffer.from(memory);
    this.#words = new Uint32Array(memory);
    this.address = openssl.addressOf(this.bytes);
  }

  /** The 64-bit word with this index: a pointer or a size. */
  get(index: number): number {
    return (this.#words[index * 2] ?? 0) + (this.#words[index * 2 + 1] ?? 0) * 2 ** 32;
  }

  set(index: number, value: number): void {
    this.#words[index * 2] = value;
    this.#words[index * 2 + 1] = value / 2 ** 32;
  }
}

export interface QuicLibrary {
  readonly openssl: OpenSsl;
  readonly q: Functions;
  /** For the arguments and results of one call. */
  readonly scratch: NativeMemory;
}

let loaded: QuicLibrary | undefined;

/** Earlier versions have no QUIC server, or one that a client can crash or make exhaust its memory (CVE-2026-107494). */
const OLDEST_OPENSSL = '3.5.10';

/** Throws where Node's OpenSSL has no QUIC server that is safe to expose. */
export function loadQuic(): QuicLibrary {
  const version = process.versions.openssl;
  if (compareVersions(version, OLDEST_OPENSSL) < 0)
    throw new Error(
      `QUIC needs the security fixes of OpenSSL ${OLDEST_OPENSSL}, and Node.js ${process.version} has OpenSSL ${version}. ` +
        'Use the current image, or Node.js 26.15 or later.',
    );
  if (loaded) return loaded;
  const openssl = loadOpenSsl();
  const library = loadKoffi().load(null);
  const functions = Object.entries(PROTOTYPES).map(([name, prototype]) => [name, library.func(prototype)]);
  const q = { ...(Object.fromEntries(functions) as Functions) };
  return (loaded = { openssl, q, scratch: new NativeMemory(openssl, 128) });
}
