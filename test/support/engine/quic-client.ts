import { createSocket, type Socket } from 'node:dgram';
import { DatagramQueues } from '../../../src/engine/protocols/quic/datagram-queues.js';
import { loadQuic, NativeMemory } from '../../../src/engine/protocols/quic/library.js';
import { OpenSslStream, OpenStreams } from '../../../src/engine/protocols/quic/openssl-stream.js';
import { encodeAddress } from '../../../src/engine/transport/epoll/socket-addresses.js';
import { loadSystemCalls } from '../../../src/engine/transport/epoll/system-calls.js';
import { loadKoffi } from '../../../src/engine/transport/load-koffi.js';
import { ParsedKeyPair } from '../../../src/engine/transport/openssl/pem.js';
import { readPeerCertificate } from '../../../src/engine/transport/openssl/peer-certificate.js';
import type { IssuedCertificate } from '../certificates.js';
import { noteWait, once } from '../until.js';

export interface QuicClientOptions {
  readonly serverName?: string;
  /** The loopback address of the server. Default: 127.0.0.1. */
  readonly address?: string;
  /** How often OpenSSL's timers run, in ms. */
  readonly pollMs?: number;
  readonly localAddress?: string;
  readonly localPort?: number;
  readonly certificate?: IssuedCertificate;
  /** Whether to lose a datagram, in either direction. */
  readonly loses?: (datagram: Buffer, isIncoming: boolean) => boolean;
}

const SET_SERVER_NAME = 55;
const POLL_MS = 5;

function bind(prototype: string): (...values: unknown[]) => number {
  return loadKoffi().load(null).func(prototype);
}

/** OpenSSL's QUIC client, on a UDP socket towards a loopback port. It accepts every certificate. */
export class QuicClient {
  readonly #library = loadQuic();
  readonly #queues = new DatagramQueues(this.#library);
  readonly #input = this.#queues.create();
  readonly #output = this.#queues.create();
  #socket: Socket;
  readonly #streams = new OpenStreams();
  readonly #port: number;
  readonly #server: Buffer;
  readonly #options: QuicClientOptions;
  readonly #connect = bind('int SSL_connect(uintptr_t)');
  readonly #timer: NodeJS.Timeout;
  readonly #waiters = new Set<() => void>();
  #ssl: number;

  constructor(port: number, options: QuicClientOptions = {}) {
    const { openssl, q } = this.#library;
    const { c } = openssl;
    const address =
      encodeAddress(loadSystemCalls(), { address: options.address ?? '127.0.0.1', port }) ?? Buffer.alloc(0);
    const context = c.SSL_CTX_new(bind('uintptr_t OSSL_QUIC_client_method()')());
    const ssl = (this.#ssl = c.SSL_new(context));
    c.SSL_CTX_free(context);
    this.#port = port;
    this.#options = options;
    c.SSL_set_bio(ssl, this.#input, this.#output);
    q.SSL_set_blocking_mode(ssl, 0);
    q.SSL_set_default_stream_mode(ssl, 0);
    bind('int SSL_set_alpn_protos(uintptr_t, const char *, unsigned int)')(ssl, '\x02h3', 3);
    bind('int SSL_set1_initial_peer_addr(uintptr_t, void *)')(ssl, Buffer.concat([address], 128));
    if (options.serverName !== undefined)
      bind('long SSL_ctrl(uintptr_t, int, long, const char *)')(ssl, SET_SERVER_NAME, 0, options.serverName);
    if (options.certificate) this.#show(options.certificate);
    this.#server = address;
    this.#socket = this.#bind(options.localAddress, options.localPort);
    this.#timer = setInterval(() => {
      this.#pump();
    }, options.pollMs ?? POLL_MS);
  }

  get isSecure(): boolean {
    return this.#library.q.SSL_is_init_finished(this.#ssl) === 1;
  }

  /** The code that the connection was closed with. */
  get closeCode(): number | undefined {
    const info = new NativeMemory(this.#library.openssl, 64);
    return this.#library.q.SSL_get_conn_close_info(this.#ssl, info.address, 64) === 1
      ? info.get(0)
      : undefined;
  }

  get serverSubject(): string | undefined {
    return readPeerCertificate(this.#library.openssl, this.#ssl)?.subject;
  }

  /** Goes on from a new port, as behind a NAT that has forgotten the client. Resolves with that port. */
  async rebind(localAddress?: string): Promise<number> {
    const socket = this.#bind(localAddress);
    await once(socket, 'listening');
    this.#socket.close();
    this.#socket = socket;
    return socket.address().port;
  }

  /** Undefined while the server allows no more. */
  openStream(isUnidirectional = false): OpenSslStream | undefined {
    return this.#adopt(this.#library.q.SSL_new_stream(this.#ssl, isUnidirectional ? 3 : 2));
  }

  acceptStream(): OpenSslStream | undefined {
    return this.#adopt(this.#library.q.SSL_accept_stream(this.#ssl, 1));
  }

  /** Calls `step` after every event until it returns something. */
  until<T>(step: () => T | undefined | false): Promise<T> {
    const forget = noteWait(step);
    return new Promise((resolve) => {
      const waiter = (): void => {
        const result = step();
        if (result === undefined || result === false) return;
        this.#waiters.delete(waiter);
        forget();
        resolve(result);
      };
      this.#waiters.add(waiter);
      setImmediate(() => {
        if (this.#waiters.has(waiter)) this.#pump();
      });
    });
  }

  close(): void {
    if (this.#ssl === 0) return;
    this.#waiters.clear();
    this.#library.q.SSL_shutdown_ex(this.#ssl, 7, 0, 0);
    this.#pump();
    clearInterval(this.#timer);
    for (const stream of this.#streams) stream.free();
    this.#library.openssl.c.SSL_free(this.#ssl);
    this.#ssl = 0;
    setTimeout(() => this.#socket.close(), POLL_MS);
  }

  #bind(localAddress = '127.0.0.1', localPort = 0): Socket {
    return createSocket('udp4', (datagram) => {
      if (this.#ssl === 0 || this.#options.loses?.(datagram, true)) return;
      this.#queues.put(this.#input, datagram, this.#server);
      this.#pump();
    }).bind(localPort, localAddress);
  }

  #show({ certificate, privateKey }: IssuedCertificate): void {
    new ParsedKeyPair(this.#library.openssl, { chain: certificate, privateKey }).addTo(this.#ssl);
  }

  #adopt(ssl: number): OpenSslStream | undefined {
    return ssl === 0 ? undefined : new OpenSslStream(this.#library, ssl, this.#streams);
  }

  #pump(): void {
    if (!this.isSecure) this.#connect(this.#ssl);
    this.#library.q.SSL_handle_events(this.#ssl);
    for (const waiter of this.#waiters) waiter();
    this.#library.openssl.c.ERR_clear_error();
    this.#queues.take(this.#output, (bytes, size) => {
      for (let at = 0; at < bytes.length; at += size) {
        const datagram = Buffer.from(bytes.subarray(at, at + size));
        if (!this.#options.loses?.(datagram, false))
          this.#socket.send(datagram, this.#port, this.#options.address ?? '127.0.0.1');
      }
    });
  }
}
