import { randomBytes } from 'node:crypto';
import { issueCertificate } from '../../shared/formats/tls/issue-certificate.js';
import { createClientContext } from './tls/secure-contexts.js';
import { TICKET_KEY_BYTES } from './tls/server-context.js';
import {
  FAILED,
  PENDING,
  type ClientTlsOptions,
  type Connection,
  type ConnectionHandler,
  type ServerTlsOptions,
  type Transport,
  type TransportError,
} from './transport.js';

const SIZE = 1024 * 1024;
const CHUNK = 64 * 1024;
const HOUR = 3_600_000;
/** An echo has stalled after this many consecutive checks without progress. */
const CHECKS = 20;
/** A stall may be the fault of a busy node, so one alone is no verdict. */
const ATTEMPTS = 2;
const STALLED = Symbol('stalled');

/**
 * Why this transport must not be used on this Node, or `undefined`. Echoes a megabyte over a loopback pair, in clear text
 * and over TLS: the reader is slow at first, so that writes become partial; then both sides half-close. `timeoutMs` is how long
 * an echo may make no progress while the thread runs.
 */
export async function testTransport(transport: Transport, timeoutMs: number): Promise<string | undefined> {
  const tls = tlsOptions(transport);
  return (
    (await transport.findProblem?.()) ??
    (await echo(transport, timeoutMs, undefined)) ??
    (await echo(transport, timeoutMs, tls))
  );
}

interface TlsPair {
  readonly server: ServerTlsOptions;
  readonly client: ClientTlsOptions;
}

async function echo(
  transport: Transport,
  timeoutMs: number,
  tls: TlsPair | undefined,
): Promise<string | undefined> {
  const what = tls === undefined ? 'TCP' : 'TLS';
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const verdict = await echoOnce(transport, timeoutMs, tls);
    if (verdict !== STALLED) return verdict === undefined ? undefined : `${what} ${verdict}`;
  }
  return `${what} echo was not done within ${timeoutMs} ms`;
}

async function echoOnce(
  transport: Transport,
  timeoutMs: number,
  tls: TlsPair | undefined,
): Promise<string | typeof STALLED | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | typeof STALLED | undefined>();
  const open: Connection[] = [];
  const acceptor = await transport.listen({
    address: '127.0.0.1',
    port: 0,
    backlog: 8,
    reusePort: false,
    accept: (connection) => {
      open.push(connection);
      connection.handler = new Echo(connection);
      connection.readInto(Buffer.allocUnsafeSlow(CHUNK));
      if (tls === undefined) connection.resume();
      else connection.secure(tls.server, Buffer.alloc(0));
    },
  });
  const sender = new Sender(resolve);
  // Checks are counted instead of time: however long the thread gets no CPU, that costs one check.
  let quietChecks = 0;
  let received = 0;
  const timer = setInterval(() => {
    quietChecks = sender.received === received ? quietChecks + 1 : 0;
    ({ received } = sender);
    if (quietChecks === CHECKS) resolve(STALLED);
  }, timeoutMs / CHECKS);
  const { address, port } = acceptor;
  const connection = transport.connect(
    { address, port, timeoutMs: HOUR, ...(tls === undefined ? {} : { tls: tls.client }) },
    sender,
  );
  open.push(connection);
  sender.start(connection);
  const verdict = await promise;
  clearInterval(timer);
  for (const each of open) each.destroy();
  await acceptor.close();
  return verdict;
}

/** Echoes its input, and pauses while its own writes are pending. */
class Echo implements ConnectionHandler {
  readonly #connection: Connection;
  #ended = false;
  #waiting = false;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  onConnect(): void {
    // The connection was accepted, so this is never called.
  }

  onSecure(): void {
    this.#connection.resume();
  }

  onRead(buffer: Buffer, length: number): void {
    if (this.#connection.write(Buffer.from(buffer.subarray(0, length))) !== PENDING) return;
    this.#waiting = true;
    this.#connection.pause();
  }

  onEnd(): void {
    this.#ended = true;
    if (!this.#waiting) this.#connection.end();
  }

  onDrain(): void {
    this.#waiting = false;
    if (this.#ended) this.#connection.end();
    else this.#connection.resume();
  }

  onClose(): void {
    // The sender checks that everything came back.
  }
}

/** Sends everything at once, starts reading only when the kernel accepts no more, and compares the echo. */
class Sender implements ConnectionHandler {
  readonly #done: (verdict: string | undefined) => void;
  readonly #bytes = randomBytes(SIZE);
  #connection: Connection | undefined;
  #received = 0;
  #wrong = false;

  constructor(done: (verdict: string | undefined) => void) {
    this.#done = done;
  }

  get received(): number {
    return this.#received;
  }

  start(connection: Connection): void {
    this.#connection = connection;
    connection.readInto(Buffer.allocUnsafeSlow(CHUNK));
  }

  onConnect(): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    const bytes = this.#bytes;
    for (let offset = 0; offset < SIZE; offset += 2 * CHUNK) {
      const middle = offset + CHUNK;
      const end = middle + CHUNK;
      // Every second write is made with two buffers.
      const outcome =
        offset % (4 * CHUNK) === 0
          ? connection.write(bytes.subarray(offset, middle), bytes.subarray(middle, end))
          : connection.write(bytes.subarray(offset, end));
      if (outcome === FAILED) return;
    }
    connection.end();
    connection.resume();
  }

  onSecure(): void {
    // Reported by onConnect.
  }

  onRead(buffer: Buffer, length: number): void {
    const expected = this.#bytes.subarray(this.#received, this.#received + length);
    this.#wrong ||= !buffer.subarray(0, length).equals(expected);
    this.#received += length;
  }

  onEnd(): void {
    // Both sides have ended: onClose follows.
  }

  onDrain(): void {
    // Everything was written at once.
  }

  onClose(error: TransportError | undefined): void {
    if (error !== undefined) this.#done(`echo failed: ${error.code} ${error.message}`);
    else if (this.#wrong) this.#done('echo brought wrong bytes');
    else if (this.#received !== SIZE) this.#done(`echo brought ${this.#received} of ${SIZE} bytes`);
    else this.#done(undefined);
  }
}

function tlsOptions(transport: Transport): TlsPair {
  const now = Date.now();
  const { certificate, privateKey } = issueCertificate({
    commonName: 'self-test',
    dnsNames: ['self-test.invalid'],
    usage: 'server',
    notBefore: new Date(now - HOUR),
    notAfter: new Date(now + HOUR),
  });
  const ticketKeys = randomBytes(TICKET_KEY_BYTES);
  return {
    server: {
      context: transport.createServerContext({ keyPairs: [{ chain: certificate, privateKey }], ticketKeys }),
      alpn: ['http/1.1'],
      clientCertificate: 'none',
    },
    client: {
      context: createClientContext({ ca: certificate }),
      serverName: 'self-test.invalid',
      alpn: ['http/1.1'],
      sessionKey: 'self-test',
    },
  };
}
