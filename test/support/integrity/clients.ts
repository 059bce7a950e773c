/** The HTTP clients of the integrity test: Node's own for HTTP/2, and a strict one on bare sockets for HTTP/1. */
import { type ClientHttp2Session, connect as connectHttp2, type Http2Stream } from 'node:http2';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';

import {
  abortOffset,
  chunksOf,
  type Headers,
  ignore,
  type Receipt,
  receive,
  send,
  write,
} from './transfer.js';
import type { Trial } from './trial.js';

export const HOSTNAME = 'integrity.test';
export const TLS_CLIENT = { servername: HOSTNAME, rejectUnauthorized: false };
export const HTTP2_LIMITS = {
  maxSessionMemory: 4096,
  maxSendHeaderBlockLength: 256 * 1024,
  maxSessionRejectedStreams: 1e6,
  maxSessionInvalidFrames: 1e6,
  streamResetBurst: 1e6,
};
const WINDOWS = [65_535, 9_000, 4 * 1024 * 1024];
/** RFC 9110 section 10.1.1: a client does not wait for 100 Continue indefinitely. */
const CONTINUE_MS = 300;

/** The body of an HTTP/2 message. Node ends the stream normally after some resets, so the code is checked. */
export async function* http2Body(stream: Http2Stream): AsyncGenerator<Buffer> {
  yield* chunksOf(stream);
  if (stream.rstCode) throw new Error(`reset with code ${stream.rstCode}`);
}

export function fieldLines(fields: Headers): string {
  return `${Object.entries(fields)
    .map(([name, value]) => `${name}: ${String(value)}\r\n`)
    .join('')}\r\n`;
}

/** Reads lines and counted bytes from a connection. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #held: Buffer = Buffer.alloc(0);

  constructor(stream: Duplex) {
    this.#chunks = chunksOf(stream)[Symbol.asyncIterator]();
  }

  /** Yields `length` bytes, or all bytes until the end of the connection if `length` is infinite. */
  async *bytes(length: number): AsyncGenerator<Buffer> {
    for (let left = length; left > 0;) {
      if (this.#held.length === 0 && !(await this.#fill())) {
        if (length === Infinity) return;
        throw new Error('closed within a body');
      }
      const part = this.#held.subarray(0, Math.min(left, this.#held.length));
      this.#held = this.#held.subarray(part.length);
      left -= part.length;
      yield part;
    }
  }

  async exactly(length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of this.bytes(length)) parts.push(part);
    return Buffer.concat(parts);
  }

  async line(): Promise<string> {
    while (!this.#held.includes('\r\n')) if (!(await this.#fill())) throw new Error('closed within a line');
    return (await this.exactly(this.#held.indexOf('\r\n') + 2)).toString('latin1').slice(0, -2);
  }

  async fields(): Promise<Headers> {
    const fields: Record<string, string> = {};
    for (let line = await this.line(); line !== ''; line = await this.line()) {
      const [, name = '', value = ''] = expected(/^([\w-]+): *(.*)$/, line);
      fields[name.toLowerCase()] = value;
    }
    return fields;
  }

  async #fill(): Promise<boolean> {
    const next = await this.#chunks.next();
    if (next.done) return false;
    this.#held = this.#held.length === 0 ? next.value : Buffer.concat([this.#held, next.value]);
    return true;
  }
}

function expected(pattern: RegExp, line: string): RegExpExecArray {
  const match = pattern.exec(line);
  if (!match) throw new Error(`malformed line ${JSON.stringify(line.slice(0, 60))}`);
  return match;
}

function headersOf(trial: Trial): Headers {
  const { method, upload, expectsContinue, coding, range } = trial.plan;
  return {
    te: 'trailers',
    ...trial.requestHeaders,
    ...(method !== 'GET' && upload.hasLength && { 'content-length': upload.size }),
    ...(expectsContinue && { expect: '100-continue' }),
    ...(coding && { 'accept-encoding': coding }),
    ...(range && { range: `bytes=${range.join('-')}` }),
  };
}

/** The protocol-specific part of sending a request body. */
interface Upload {
  readonly continued: Promise<unknown>;
  put(part: Buffer): Promise<boolean>;
  end(): unknown;
  abort(): void;
}

async function upload(trial: Trial, sink: Upload): Promise<void> {
  const { ending, expectsContinue, upload: transfer } = trial.plan;
  if (expectsContinue) await Promise.race([sink.continued, sleep(CONTINUE_MS)]);
  const isAborted = ending === 'client-aborts-upload';
  const body = trial.requestBody.subarray(0, isAborted ? abortOffset(transfer) : transfer.size);
  if (!(await send(body, transfer, (part) => sink.put(part)))) return;
  if (!isAborted) await sink.end();
  if (ending === 'client-aborts-waiting') await Promise.race([trial.arrived.promise, sleep(1000)]);
  if (!isAborted && ending !== 'client-aborts-waiting') return;
  await sleep(trial.plan.connection * 10);
  trial.response.settle('failed', 'aborted by the client');
  sink.abort();
}

/** An HTTP/1 connection. Requests are written without waiting for earlier responses. */
class Http1Connection {
  readonly socket: Socket;
  readonly #reader: ByteReader;
  #continued = Promise.withResolvers<undefined>();

  constructor(port: number, isSecure: boolean) {
    const options = { host: '127.0.0.1', port, allowHalfOpen: true };
    this.socket = isSecure ? connectTls({ ...options, ...TLS_CLIENT }) : connect(options);
    this.socket.setNoDelay(true).on('error', ignore);
    this.#reader = new ByteReader(this.socket);
  }

  async request(trial: Trial): Promise<void> {
    const { socket } = this;
    const { method, client, upload: transfer } = trial.plan;
    const isChunked = !transfer.hasLength;
    const fields = {
      host: HOSTNAME,
      ...headersOf(trial),
      ...(isChunked && { 'transfer-encoding': 'chunked' }),
    };
    this.#continued = Promise.withResolvers();
    socket.write(`${method} ${trial.path} HTTP/1.${client === 'h1.0' ? 0 : 1}\r\n${fieldLines(fields)}`);
    const framed = (part: Buffer): Buffer =>
      Buffer.concat([Buffer.from(`${part.length.toString(16)}\r\n`), part, Buffer.from('\r\n')]);
    await upload(trial, {
      continued: this.#continued.promise,
      put: (part) => write(socket, isChunked ? framed(part) : part),
      end: () => isChunked && write(socket, `0\r\n${fieldLines(trial.requestTrailers)}`),
      abort: () => socket.destroy(),
    });
  }

  async response({ plan, response }: Trial): Promise<void> {
    const abort = plan.ending === 'client-aborts-download' ? () => this.socket.destroy() : undefined;
    await receive(this.#message(response), plan.download, response, abort);
  }

  async *#message(receipt: Receipt): AsyncGenerator<Buffer> {
    const reader = this.#reader;
    while (receipt.status < 200) {
      const status = Number(expected(/^HTTP\/1\.1 (\d{3}) /, await reader.line())[1]);
      receipt.headers = await reader.fields();
      receipt.status = status;
      if (status === 100) this.#continued.resolve(undefined);
    }
    const { 'content-length': length, 'transfer-encoding': coding } = receipt.headers;
    if (coding === 'chunked') yield* this.#chunked(receipt);
    else if (length !== undefined) yield* reader.bytes(Number(length));
    else {
      yield* reader.bytes(Infinity);
      // libuv reports a reset that arrives together with data as an orderly end. A write tells them apart.
      const error = await new Promise((resolve) => this.socket.write('\r\n', resolve));
      if (error instanceof Error) throw error;
    }
  }

  async *#chunked(receipt: Receipt): AsyncGenerator<Buffer> {
    const reader = this.#reader;
    for (;;) {
      const size = parseInt(expected(/^[\da-f]+$/i, await reader.line())[0], 16);
      if (size === 0) break;
      yield* reader.bytes(size);
      expected(/^$/, await reader.line());
    }
    receipt.trailers = await reader.fields();
  }
}

/** Keeps connections open between scenarios, so that one exchange can meet the remains of another. */
export class Clients {
  readonly #ports: { readonly http: number; readonly https: number };
  readonly #idle = new Map<string, Http1Connection[]>();
  readonly #sessions = new Map<string, ClientHttp2Session>();
  readonly #sockets = new Set<Socket>();

  constructor(ports: { readonly http: number; readonly https: number }) {
    this.#ports = ports;
  }

  /** Several trials are pipelined on one HTTP/1.1 connection. */
  async run(trials: readonly Trial[]): Promise<void> {
    const first = trials[0]!;
    const { client } = first.plan;
    if (client.startsWith('h2')) return this.#overHttp2(first);
    const idle = this.#idle.get(client) ?? [];
    this.#idle.set(client, idle);
    const connection = idle.pop() ?? this.#connect(client === 'h1-tls');
    const writing = (async () => {
      for (const trial of trials) await connection.request(trial);
    })();
    for (const trial of trials) await connection.response(trial);
    const isReusable = trials.every(
      ({ isSuccess, plan, response }) =>
        isSuccess && plan.ending === 'normal' && response.headers['connection'] !== 'close',
    );
    if (!isReusable) connection.socket.destroy();
    await writing;
    // An idle connection must be used again long before the gateway's keep-alive timeout.
    if (isReusable && idle.length === 0) {
      idle.push(connection);
      setTimeout(() => idle[0] === connection && idle.pop()?.socket.destroy(), 1000).unref();
    } else connection.socket.destroy();
  }

  session(isSecure: boolean, index: number): ClientHttp2Session {
    const url = isSecure ? `https://127.0.0.1:${this.#ports.https}` : `http://127.0.0.1:${this.#ports.http}`;
    const known = this.#sessions.get(`${url} ${index}`);
    if (known && !known.closed && !known.destroyed) return known;
    const settings = { initialWindowSize: WINDOWS[index] };
    const session = connectHttp2(url, { ...HTTP2_LIMITS, ...TLS_CLIENT, settings }).on('error', ignore);
    this.#sessions.set(`${url} ${index}`, session);
    return session;
  }

  close(): void {
    for (const session of this.#sessions.values()) session.destroy();
    for (const socket of this.#sockets) socket.destroy();
  }

  #connect(isSecure: boolean): Http1Connection {
    const connection = new Http1Connection(isSecure ? this.#ports.https : this.#ports.http, isSecure);
    this.#sockets.add(connection.socket.on('close', () => this.#sockets.delete(connection.socket)));
    return connection;
  }

  async #overHttp2(trial: Trial): Promise<void> {
    const { plan, response } = trial;
    const stream = this.session(plan.client === 'h2-tls', plan.connection).request(
      { ':method': plan.method, ':path': trial.path, ':authority': HOSTNAME, ...headersOf(trial) },
      { endStream: plan.method === 'GET', waitForTrailers: plan.upload.trailerBytes > 0 },
    );
    const abort = (): void => void stream.destroy(new Error('aborted'));
    stream.on('error', ignore).on('trailers', (trailers: Headers) => (response.trailers = trailers));
    stream.on('wantTrailers', () => {
      stream.sendTrailers(trial.requestTrailers);
    });
    const continued = new Promise((resolve) => stream.once('continue', resolve));
    void upload(trial, { continued, put: (part) => write(stream, part), end: () => stream.end(), abort });
    const headers = await new Promise<Headers | undefined>((resolve) =>
      stream.on('response', resolve).on('close', resolve),
    );
    if (headers) {
      response.status = Number(headers[':status']);
      response.headers = headers;
      await receive(
        http2Body(stream),
        plan.download,
        response,
        plan.ending === 'client-aborts-download' ? abort : undefined,
      );
    } else response.settle('failed', `reset with code ${stream.rstCode}`);
    if (!stream.closed) abort();
  }
}
