/** The backends of the integrity test, built on Node's own servers. They act on plans and record what arrives. */
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as https from 'node:https';
import * as net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import * as tls from 'node:tls';

import { modelPrometheus } from '../engine/model-prometheus.js';
import { ByteReader, HTTP2_LIMITS, http2Body } from './clients.js';
import { acceptFastCgi } from './fastcgi-backend.js';
import { type BackendName, isCached } from './plan.js';
import { playRelay } from './relays.js';
import { abortOffset, chunksOf, type Headers, ignore, Receipt, receive, send, write } from './transfer.js';
import type { RelayTrial, Role, Trial } from './trial.js';
import { once } from '../until.js';

export type ServiceName = BackendName | 'mirror-h1' | 'mirror-h2' | 'auth' | 'prometheus' | 'tcp' | 'tls';

/** A request and the means to respond to it, in any protocol. */
export interface BackendCall {
  readonly method: string;
  readonly path: string;
  readonly headers: Headers;
  readonly body: AsyncIterable<Buffer>;
  trailers(): Headers;
  hint?(): void;
  /** Rejects the request as unprocessed. */
  refuse?(): void;
  /** Makes the end of the connection delimit the response. */
  closeAfter?(): void;
  respond(status: number, headers: Headers, trailers?: Record<string, string>): void;
  put(part: Buffer): Promise<boolean>;
  end(): void;
  /** Called after an early response. */
  discardBody(): void;
  abort(isReset?: boolean): void;
}

export class Backends {
  /** By the last segment of their path. */
  readonly trials = new Map<string, Trial>();
  readonly relays = new Map<string, RelayTrial>();
  /** Faults that belong to no trial. */
  readonly faults: string[] = [];
  readonly ports = new Map<ServiceName, number>();
  readonly #servers: net.Server[] = [];
  /** By the port of their peer, so that the socket under a TLS socket can be reset. */
  readonly #sockets = new Map<string, net.Socket>();

  async start(identity: tls.SecureContextOptions): Promise<void> {
    const relay = (socket: net.Socket): void => void this.#acceptRelay(socket).catch(ignore);
    const servers: Record<ServiceName, net.Server> = {
      h1: this.#http1('backend'),
      'h1-tls': this.#http1('backend', identity),
      h2: this.#http2('backend', http2.createServer(HTTP2_LIMITS)),
      'h2-tls': this.#http2('backend', http2.createSecureServer({ ...HTTP2_LIMITS, ...identity })),
      'h2-goaway': this.#http2('backend', http2.createServer(HTTP2_LIMITS), true),
      fastcgi: net.createServer((socket) => {
        acceptFastCgi(socket).then((call) => this.#serve('backend', call), ignore);
      }),
      'mirror-h1': this.#http1('mirror'),
      'mirror-h2': this.#http2('mirror', http2.createServer(HTTP2_LIMITS)),
      auth: this.#http1('auth'),
      prometheus: http.createServer(
        { maxHeaderSize: 256 * 1024, keepAliveTimeout: 0 },
        modelPrometheus().listener,
      ),
      tcp: net.createServer({ allowHalfOpen: true }, relay),
      tls: tls.createServer({ ...identity, allowHalfOpen: true }, relay),
    };
    for (const [name, server] of Object.entries(servers)) {
      server.on('connection', (socket: net.Socket) => {
        const key = keyOf(socket);
        this.#sockets.set(
          key,
          socket.on('error', ignore).on('close', () => this.#sockets.delete(key)),
        );
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      this.#servers.push(server);
      this.ports.set(name as ServiceName, (server.address() as net.AddressInfo).port);
    }
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #http1(role: Role, identity?: tls.SecureContextOptions): net.Server {
    const options = { maxHeaderSize: 256 * 1024, requestTimeout: 0, headersTimeout: 0, keepAliveTimeout: 0 };
    const server = identity
      ? https.createServer({ ...options, ...identity, allowHalfOpen: true })
      : http.createServer(options);
    server.on('request', (request: http.IncomingMessage, response: http.ServerResponse) => {
      void this.#serve(role, http1Call(request, response));
    });
    server.on('upgrade', (request: http.IncomingMessage, socket: net.Socket) => {
      socket.on('error', ignore);
      socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
      this.#playRelay(request.url?.split('/').at(-1) ?? '', socket, chunksOf(socket));
    });
    return server.on('clientError', ({ code = '' }: NodeJS.ErrnoException, socket: net.Socket) => {
      if (code.startsWith('HPE_') && code !== 'HPE_INVALID_EOF_STATE')
        this.faults.push(`${role}: malformed request: ${code}`);
      socket.destroy();
    });
  }

  #http2(role: Role, server: http2.Http2Server | http2.Http2SecureServer, sendsGoAway = false): net.Server {
    server.on('stream', (stream: http2.ServerHttp2Stream, headers: Headers) => {
      void this.#serve(role, http2Call(stream, headers, sendsGoAway));
    });
    return server;
  }

  async #acceptRelay(socket: net.Socket): Promise<void> {
    const reader = new ByteReader(socket.on('error', ignore));
    const id = await reader.line();
    socket.write('\r\n');
    this.#playRelay(id, socket, reader.bytes(Infinity));
  }

  #playRelay(id: string, output: net.Socket, input: AsyncIterable<Buffer>): void {
    const trial = this.relays.get(id);
    const raw = this.#sockets.get(keyOf(output));
    if (trial) void playRelay(trial, 'backend', { input, output, reset: () => raw?.resetAndDestroy() });
    else this.faults.push(`backend: unknown relay ${id.slice(0, 60)}`);
  }

  async #serve(role: Role, call: BackendCall): Promise<void> {
    const object = call.path.split('/').at(-1) ?? '';
    const trial = this.trials.get(object);
    if (!trial) {
      // A mirrored request or a cache fill may outlive its scenario.
      if (!/^s\d+n\d+$/.test(object)) this.faults.push(`${role}: unknown path ${call.path.slice(0, 60)}`);
      call.abort();
    } else if (role === 'backend') await serveBackend(trial, call);
    else if (await readRequest(trial, role, call)) {
      call.respond(200, {});
      call.end();
    }
  }
}

function keyOf({ localPort, remotePort }: net.Socket): string {
  return `${localPort} ${remotePort}`;
}

/** Resolves to whether the request was complete. */
async function readRequest(trial: Trial, role: Role, call: BackendCall): Promise<boolean> {
  const receipt = new Receipt();
  receipt.headers = call.headers;
  trial.arrivals.push({ role, method: call.method, receipt });
  const isAborted = role === 'backend' && trial.plan.ending === 'backend-aborts-upload';
  const abort = (): void => {
    call.abort();
  };
  await receive(call.body, trial.plan.upload, receipt, isAborted ? abort : undefined);
  receipt.trailers = call.trailers();
  return receipt.state === 'complete';
}

async function serveBackend(trial: Trial, call: BackendCall): Promise<void> {
  const { ending, refusal, hasEarlyHints, route } = trial.plan;
  trial.arrived.resolve(undefined);
  // Meanwhile the client may leave, and other clients join the fill.
  if (ending === 'client-aborts-waiting' || isCached(route)) await sleep(100);
  if (refusal !== 'none' && !trial.isRefused) return refuse(trial, call);
  if (hasEarlyHints) call.hint?.();
  if (ending === 'early') {
    await respond(trial, call, Promise.resolve(true));
    call.discardBody();
    return;
  }
  const reading = readRequest(trial, 'backend', call);
  if (ending === 'duplex' || (await reading)) await respond(trial, call, reading);
}

async function refuse(trial: Trial, call: BackendCall): Promise<void> {
  trial.isRefused = true;
  if (trial.plan.refusal === 'stream') call.refuse?.();
  else if (await readRequest(trial, 'backend', call)) {
    call.respond(503, { 'x-refused': trial.plan.id });
    call.end();
  }
}

/** The response does not end before `reading` has. */
async function respond(trial: Trial, call: BackendCall, reading: Promise<boolean>): Promise<void> {
  const { download, ending } = trial.plan;
  const { status, headers, body } = selectResponse(trial, call.headers);
  if (body.length === 0) await reading;
  if (ending === 'close' || ending === 'backend-resets') call.closeAfter?.();
  call.respond(status, headers, download.trailerBytes > 0 ? trial.responseTrailers : undefined);
  const put = (part: Buffer): Promise<boolean> => call.put(part);
  if (ending.startsWith('backend-')) {
    await send(body.subarray(0, abortOffset({ ...download, size: body.length })), download, put);
    call.abort(ending === 'backend-resets');
    return;
  }
  const length = ending === 'duplex' ? Math.max(body.length - 1, 0) : body.length;
  if (!(await send(body.subarray(0, length), download, put)) || !(await reading)) return;
  if (length < body.length) await put(body.subarray(length));
  call.end();
}

function selectResponse(trial: Trial, request: Headers): { status: number; headers: Headers; body: Buffer } {
  const { route, object, download } = trial.plan;
  const whole = trial.responseBody;
  const [, first, last] = /^bytes=(\d+)-(\d*)$/.exec(String(request['range'])) ?? [];
  const isPartial = download.hasLength && Number(first) < whole.length;
  const body = isPartial ? whole.subarray(Number(first), last ? Number(last) + 1 : whole.length) : whole;
  const headers = {
    ...trial.responseHeaders,
    'content-type': 'text/html',
    ...(download.hasLength && { 'content-length': body.length, 'accept-ranges': 'bytes' }),
    ...(isCached(route) && { 'cache-control': 'max-age=600', etag: `"${object}"` }),
    ...(isPartial && {
      'content-range': `bytes ${first}-${Number(first) + body.length - 1}/${whole.length}`,
    }),
  };
  return { status: isPartial ? 206 : 200, headers, body };
}

const EARLY_HINT = { link: '</style.css>; rel=preload' };

function http1Call(request: http.IncomingMessage, response: http.ServerResponse): BackendCall {
  const { socket } = request;
  request.on('error', ignore);
  return {
    method: request.method ?? '',
    path: request.url ?? '',
    headers: request.headers,
    body: chunksOf(request),
    trailers: () => request.trailers,
    hint: () => {
      if (response.socket) response.writeEarlyHints(EARLY_HINT);
    },
    closeAfter: () => {
      response.useChunkedEncodingByDefault = false;
      response.setHeader('connection', 'close');
    },
    respond: (status, headers, trailers) => {
      response.writeHead(status, headers);
      if (trailers) response.addTrailers(trailers);
    },
    put: (part) => write(response, part),
    end: () => response.end(),
    discardBody: () => request.resume(),
    abort: (isReset) => (isReset ? socket.resetAndDestroy() : socket.destroy()),
  };
}

function http2Call(stream: http2.ServerHttp2Stream, headers: Headers, sendsGoAway: boolean): BackendCall {
  let received: Headers = {};
  const isOpen = (): boolean => !stream.closed && !stream.destroyed;
  const close = (code: number): void => {
    if (isOpen()) stream.close(code);
  };
  // Node would reset a stream that is not being read as soon as it has queued the response.
  stream.pause();
  stream.on('error', ignore).on('trailers', (trailers: Headers) => (received = trailers));
  return {
    method: String(headers[':method']),
    path: String(headers[':path']),
    headers,
    body: http2Body(stream),
    trailers: () => received,
    hint: () => {
      if (isOpen()) stream.additionalHeaders({ ':status': 103, ...EARLY_HINT });
    },
    refuse: () => {
      if (sendsGoAway) stream.session?.close();
      close(http2.constants.NGHTTP2_REFUSED_STREAM);
    },
    respond: (status, fields, trailers) => {
      if (!isOpen()) return;
      stream.once('wantTrailers', () => {
        stream.sendTrailers(trailers ?? {});
      });
      stream.respond({ ':status': status, ...fields }, { waitForTrailers: trailers !== undefined });
    },
    put: (part) => write(stream, part),
    end: () => stream.end(),
    // RFC 9113 section 8.1. The reset must not overtake the end of the response.
    discardBody: () => {
      void (async () => {
        while (isOpen() && !stream.state.localClose) await sleep(1);
        close(http2.constants.NGHTTP2_NO_ERROR);
      })();
    },
    abort: () => stream.destroy(new Error('aborted')),
  };
}
