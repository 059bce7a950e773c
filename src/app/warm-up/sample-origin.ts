/** The backend of the warm-up. It uses plain sockets, which cost a fraction of Node's HTTP server while both are cold. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';

import { CACHED_PREFIX } from './sample-site.js';

export const LOOPBACK = '127.0.0.1';
/** No sample head is longer. */
const MAX_HEAD_LENGTH = 2048;
/** The number of different responses of each kind. The last one closes its connection. */
const VARIANTS = 23;
const LATE_BODY_EVERY = 9;

export class SampleOrigin {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #assets = sampleResponses(ASSET);
  readonly #pages = sampleResponses(PAGE);
  readonly #receipt = sampleResponse('201 Created', 'Content-Type: application/json', 0);
  #responses = 0;

  static async listen(): Promise<SampleOrigin> {
    const origin = new SampleOrigin();
    await once(origin.#server.listen(0, LOOPBACK), 'listening');
    return origin;
  }

  private constructor() {
    this.#server = createServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket)).on('error', () => socket.destroy());
      const reader = new MessageReader((head) => {
        const response = this.#responseTo(head);
        if (this.#responses % LATE_BODY_EVERY !== 0) socket.write(response);
        else {
          const bodyAt = response.indexOf('\r\n\r\n') + 4;
          socket.write(response.subarray(0, bodyAt));
          writeLater(socket, response.subarray(bodyAt));
        }
      });
      socket.on('data', (bytes: Buffer) => {
        // Only another program would send a request before it has read the last response.
        if (socket.writableNeedDrain) socket.destroy();
        else reader.read(bytes, bytes.length);
      });
    });
  }

  get port(): number {
    return portOf(this.#server);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #responseTo(head: string): Buffer {
    if (head.startsWith('POST')) return this.#receipt;
    const responses = head.startsWith(CACHED_PREFIX, 'GET '.length) ? this.#assets : this.#pages;
    return responses[++this.#responses % VARIANTS] ?? this.#receipt;
  }
}

const ASSET = 'Content-Type: image/png\r\nCache-Control: public, max-age=3600\r\nAccept-Ranges: bytes';
const PAGE = 'Content-Type: text/html\r\nCache-Control: private\r\nSet-Cookie: session=1; Path=/';
const LAST_CHUNK = '\r\n0\r\n\r\n';

function sampleResponses(fields: string): readonly Buffer[] {
  return Array.from({ length: VARIANTS }, (_, variant) => {
    const validators = `ETag: "${variant}"\r\nLast-Modified: Thu, 01 Jan 2026 00:00:00 GMT`;
    return sampleResponse('200 OK', `${fields}\r\n${validators}`, variant);
  });
}

function sampleResponse(status: string, fields: string, variant: number): Buffer {
  const connection = variant === VARIANTS - 1 ? 'close' : 'keep-alive';
  const common = `Server: warm-up\r\nDate: ${new Date().toUTCString()}\r\nConnection: ${connection}`;
  const length = variant === 7 ? 20_000 : 2 + variant ** 3;
  const body = 'x'.repeat(length);
  const framed =
    variant % 10 === 5
      ? `Transfer-Encoding: chunked\r\n\r\n${length.toString(16)}\r\n${body}${LAST_CHUNK}`
      : `Content-Length: ${length}\r\n\r\n${body}`;
  return Buffer.from(`HTTP/1.1 ${status}\r\n${common}\r\n${fields}\r\n${framed}`, 'latin1');
}

/** Reports the head of each complete HTTP/1.1 message. It understands only the sample traffic. */
export class MessageReader {
  readonly #onMessage: (head: string) => void;
  #start = '';
  #end = '';
  #length = 0;

  constructor(onMessage: (head: string) => void) {
    this.#onMessage = onMessage;
  }

  read(bytes: Buffer, length: number): void {
    this.#start += bytes.toString('latin1', 0, Math.min(length, MAX_HEAD_LENGTH - this.#start.length));
    this.#length += length;
    const headEnd = this.#start.indexOf('\r\n\r\n');
    if (headEnd < 0) return;
    const head = this.#start.slice(0, headEnd);
    const framing = /\n(?:content-length|transfer-encoding): (\w+)/i.exec(head)?.[1] ?? '0';
    if (framing === 'chunked') {
      const end = bytes.toString('latin1', Math.max(length - LAST_CHUNK.length, 0), length);
      this.#end = (this.#end + end).slice(-LAST_CHUNK.length);
      if (this.#end !== LAST_CHUNK) return;
    } else if (this.#length < headEnd + 4 + Number(framing)) return;
    this.#start = this.#end = '';
    this.#length = 0;
    this.#onMessage(head);
  }
}

/** Writes after the gateway, which runs on this thread, has had a chance to read what came before. */
export function writeLater(socket: Socket, data: Buffer | string): void {
  setImmediate(() => {
    if (socket.writable) socket.write(data, 'latin1');
  });
}

export async function unusedPort(): Promise<number> {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, 'listening');
  const port = portOf(server);
  await once(server.close(), 'close');
  return port;
}

function portOf(server: Server): number {
  // A listening TCP server has an address.
  return (server.address() as AddressInfo).port;
}
