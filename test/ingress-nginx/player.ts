/** Plays the client and the pods of a recorded request, and describes the outcome in the recording's notation. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

import { AUTHORITY, CLIENT_ADDRESS, DEAD_POD, GATEWAY_ADDRESS, POD_PORT, PODS } from './recording.js';
import type { Clients, RecordedRequest, Reply, Result, Setup } from './recording.js';

type Headers = Readonly<Record<string, string | readonly string[] | number | undefined>>;

type PodRequest = http.IncomingMessage | http2.Http2ServerRequest;
type PodResponse = http.ServerResponse | http2.Http2ServerResponse;

interface Call {
  readonly service: string;
  readonly pod: string;
  readonly received: Result;
}

interface Response {
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
  /** The gRPC status. */
  readonly trailers?: string | undefined;
}

interface Outcome extends Response {
  readonly calls: readonly Call[];
  readonly certificate?: string | undefined;
}

const maxHeaderSize = 128 * 1024;
const BACKEND_NAME = 'backend.test';
const BACKEND = AUTHORITY.server([BACKEND_NAME, '*.outside.test']);
const SERVER_OPTIONS = {
  maxHeaderSize,
  keepAliveTimeout: 0,
  cert: BACKEND.certificate,
  key: BACKEND.privateKey,
  requestCert: true,
  rejectUnauthorized: false,
};

/** Plays one request at a time. */
export class Player {
  readonly #clients: Clients;
  #request: RecordedRequest | undefined;
  #calls: Call[] = [];

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  async startPods(setups: readonly Setup[]): Promise<void> {
    const listen = (service: string, address: string, port: number): Promise<unknown> =>
      once(
        this.#serverOf(service, port === 443)
          .listen(port, address)
          .unref(),
        'listening',
      );
    const clusterIps = new Map(
      setups
        .flatMap(({ clusterIPs = {} }) => Object.entries(clusterIPs))
        .map(([service, address]) => [address, service]),
    );
    for (const [address, service] of clusterIps) await listen(service, address, 80);
    for (const [service, pods] of PODS) {
      // These two also stand for hosts outside the cluster.
      const ports = /^(auth|outside)$/.test(service) ? [POD_PORT, 80, 443] : [POD_PORT];
      for (const pod of pods.filter((one) => one !== DEAD_POD))
        await Promise.all(ports.map((port) => listen(service, pod, port)));
    }
  }

  #serverOf(service: string, isSecure: boolean): net.Server {
    const serve = (request: PodRequest, response: PodResponse): void => {
      this.#serve(service, request, response).catch(() => response.destroy());
    };
    if (service === 'tcp') return net.createServer(repeatFirstLine);
    if (service === 'grpc') return http2.createServer(serve);
    if (service === 'grpcs') return http2.createSecureServer({ ...SERVER_OPTIONS, allowHTTP1: true }, serve);
    const server: http.Server =
      isSecure || service.startsWith('secure')
        ? https.createServer(SERVER_OPTIONS, serve)
        : http.createServer(SERVER_OPTIONS, serve);
    if (service === 'auth' || isSecure) return server;
    return server.on('upgrade', (request, socket) => {
      this.#calls.push(callOf(service, this.#roleOf(service), request, 0));
      const accept = hash(
        'sha1',
        `${request.headers['sec-websocket-key'] ?? ''}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`,
        'base64',
      );
      socket.on('error', () => socket.destroy());
      socket.end(
        `HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
      );
    });
  }

  #roleOf(service: string): string {
    if (/^(auth|errors)$/.test(service)) return service;
    return this.#request?.wait !== undefined && /^(c|copy|outside)$/.test(service) ? 'mirror' : 'backend';
  }

  async play(request: RecordedRequest): Promise<Result> {
    if (request.visit) return this.#browse(request, request.visit);
    if (request.times !== undefined) return this.#repeat(request, request.times);
    const { status, headers, body, calls, certificate, trailers } = await this.#send(request);
    if (request.wait !== undefined) await sleep(request.wait);
    const own = request.own && status < 300 ? body : undefined;
    const origin = /^from \w+/.exec(body)?.[0];
    const type =
      (origin ?? own) === undefined || String(headers['content-type']) === 'text/plain'
        ? { 'content-type': undefined }
        : {};
    return {
      status,
      certificate,
      body: origin,
      text: own && shortened(own),
      trailers,
      services:
        calls
          .map(({ service }) => service)
          .sort()
          .join() || undefined,
      ...inNotation('header', { ...headers, ...type }),
      ...Object.fromEntries(calls.flatMap(({ received }) => Object.entries(received))),
    };
  }

  async #serve(service: string, request: PodRequest, response: PodResponse): Promise<void> {
    const { status = 200, headers, delay = 0, size = 0, text: suffix = '' } = this.#replyOf(service, request);
    this.#calls.push(callOf(service, this.#roleOf(service), request, (await buffer(request)).length));
    if (delay > 0) await sleep(delay);
    response.statusCode = status;
    for (const [name, value] of Object.entries({ 'Content-Type': 'text/plain', ...headers }))
      response.setHeader(name, value);
    const call = this.#request?.grpc;
    if (call && service.startsWith('grpc')) {
      response.setHeader('Content-Type', 'application/grpc');
      response.addTrailers({ 'grpc-status': call.status ?? '0' });
    }
    response.end(`from ${service}${suffix}`.padEnd(size));
  }

  #replyOf(service: string, { headers }: PodRequest): Reply {
    const { reply, authReply, pageStatus = Number(headers['x-code'] ?? 200) } = this.#request ?? {};
    if (service === 'errors') return { status: pageStatus, headers: { 'X-Page': '1' } };
    return (service === 'auth' ? authReply : reply) ?? {};
  }

  /** The host of the URL is only a name. Every connection goes to the gateway. */
  async #send(request: RecordedRequest): Promise<Outcome> {
    const { url, from = CLIENT_ADDRESS, proxy } = request;
    const calls: Call[] = (this.#calls = []);
    this.#request = request;
    const isSecure = url.startsWith('https:');
    const socket = net.connect({
      host: GATEWAY_ADDRESS,
      port: request.port ?? (isSecure ? 443 : 80),
      localAddress: from,
      noDelay: true,
      signal: AbortSignal.timeout(30_000),
    });
    let certificate: string | undefined;
    try {
      await once(socket, 'connect');
      if (proxy)
        await new Promise((resolve) =>
          socket.write(`PROXY TCP4 ${proxy[0]} 192.0.2.1 50000 ${proxy[1]}\r\n`, resolve),
        );
      if (url.startsWith('tcp:')) {
        socket.write('hello\r\n');
        return { status: 0, headers: {}, body: await text(socket), calls };
      }
      const secured = isSecure ? await this.#secure(socket, request) : undefined;
      certificate = secured && secretOf(secured);
      return { ...(await exchange(secured ?? socket, request)), calls, certificate };
    } catch {
      // The recording has the status 0 for a connection that ends without a response.
      return { status: 0, headers: {}, body: '', calls, certificate };
    } finally {
      socket.destroy();
    }
  }

  async #secure(socket: net.Socket, { url, sni, h2, client }: RecordedRequest): Promise<tls.TLSSocket> {
    const secured = tls.connect({
      socket,
      servername: sni ?? new URL(url).hostname,
      rejectUnauthorized: false,
      ALPNProtocols: [h2 ? 'h2' : 'http/1.1'],
      ...(client && this.#clients[client]),
    });
    await once(secured, 'secureConnect');
    return secured;
  }

  /** Whether each of several browsers stays on one pod of each Service. */
  async #browse(request: RecordedRequest, paths: readonly string[]): Promise<Result> {
    const visits: (readonly Outcome[])[] = [];
    while (visits.length < 6) visits.push(await this.#visit(request, [...paths, ...paths, ...paths]));
    const stays = visits.every((outcomes) => {
      const calls = outcomes.flatMap((one) => one.calls);
      return (
        new Set(calls.map(({ pod }) => pod)).size <=
        (paths.length > 1 ? new Set(calls.map(({ service }) => service)).size : 1)
      );
    });
    return { stays, statuses: distinct(visits.flat().map(({ status }) => String(status))) };
  }

  async #visit(request: RecordedRequest, paths: readonly string[]): Promise<readonly Outcome[]> {
    const jar = new Map<string, { readonly scope: string; readonly pair: string }>();
    const outcomes: Outcome[] = [];
    for (const path of paths) {
      const sent = [...jar.values()]
        .filter(({ scope }) => `${path}/`.startsWith(scope))
        .sort((a, b) => b.scope.length - a.scope.length);
      const headers = {
        ...request.headers,
        ...(sent.length > 0 && { cookie: sent.map(({ pair }) => pair).join('; ') }),
      };
      const outcome = await this.#send({ ...request, url: request.url + path, headers });
      outcomes.push(outcome);
      for (const line of [outcome.headers['set-cookie'] ?? []].flat().map(String)) {
        const scope = `${/path=([^;]*?)\/?(?:;|$)/i.exec(line)?.[1] ?? ''}/`;
        jar.set(line.replace(/=.*/, scope), { scope, pair: line.replace(/;.*/, '') });
      }
    }
    return outcomes;
  }

  async #repeat(request: RecordedRequest, times: number): Promise<Result> {
    const { rounds = 1, every = 0, uncounted } = request;
    const outcomes: Outcome[] = [];
    for (let count = 0; count < times * rounds; count++) {
      if (count > 0 && count % times === 0) await sleep(every);
      outcomes.push(
        await this.#send(
          JSON.parse(JSON.stringify(request).replaceAll('{n}', String(count))) as RecordedRequest,
        ),
      );
    }
    const calls = outcomes.flatMap((one) => one.calls);
    const byStatus = [...Map.groupBy(outcomes, ({ status }) => status)].sort(([a], [b]) => a - b);
    return {
      statuses: byStatus.map(([status, { length }]) => (uncounted ? status : `${length}x${status}`)).join(),
      services: distinct(calls.map(({ service }) => service)),
      spread: new Set(calls.map(({ pod }) => pod)).size > 1,
    };
  }
}

function distinct(values: readonly string[]): string {
  return [...new Set(values)].sort().join();
}

function secretOf(socket: tls.TLSSocket): string {
  const { subject = '', subjectAltName } = socket.getPeerX509Certificate() ?? {};
  return (
    /^CN=secret (.*)/.exec(subject)?.[1] ??
    (subjectAltName?.includes(BACKEND_NAME) ? BACKEND_NAME : 'fallback')
  );
}

/** The source port of a PROXY header changes from run to run. */
function repeatFirstLine(socket: net.Socket): void {
  socket.on('error', () => socket.destroy());
  socket.once('data', (data) => {
    const [line = ''] = String(data).split('\r\n');
    socket.end(`from tcp ${line.replace(/ \d+(?= \d+$)/, ' PORT')}`);
  });
}

function grpcMessage(size: number): Buffer {
  const message = Buffer.alloc(size);
  message.writeUInt32BE(size - 5, 1);
  return message;
}

function exchange(
  socket: net.Socket,
  { url, h2, headers, grpc, fill = 'x', size = 0, method = size > 0 ? 'POST' : 'GET' }: RecordedRequest,
): Promise<Response> {
  // A URL parser would normalize the path.
  const [, host = '', path = ''] = /\/\/([^/]+)(.*)/.exec(url) ?? [];
  const createConnection = (): net.Socket => socket;
  const content = size === 0 ? undefined : grpc ? grpcMessage(size) : Buffer.alloc(size, fill);
  let trailers: string | undefined;
  return new Promise((resolve, reject) => {
    const finish = (status: unknown, received: Headers, body: Promise<string>): void => {
      resolve(
        body
          .catch(() => '')
          .then((whole) => ({ status: Number(status), headers: received, body: whole, trailers })),
      );
    };
    if (h2) {
      const stream = http2
        .connect('https://127.0.0.1', { createConnection })
        .on('error', reject)
        .request({ ':method': method, ':authority': host, ':path': path, ...headers });
      stream
        .on('error', reject)
        .on('close', reject)
        .on('trailers', (received: Headers) => (trailers = String(received['grpc-status'])))
        .on('response', (head) => {
          finish(head[':status'], head, text(stream));
        });
      stream.end(content);
    } else
      http
        .request({
          createConnection,
          method,
          path,
          maxHeaderSize,
          headers: { Host: host, Connection: 'keep-alive', ...headers },
        })
        .on('error', reject)
        .on('response', (head) => {
          finish(head.statusCode, head.headersDistinct, text(head));
        })
        .on('upgrade', (head) => {
          finish(head.statusCode, head.headersDistinct, Promise.resolve(''));
        })
        .end(content);
  });
}

function callOf(service: string, role: string, request: PodRequest, bytes: number): Call {
  const { method, url, socket } = request;
  const ofTls = socket instanceof tls.TLSSocket && {
    client: /CN=(.*)/.exec(socket.getPeerX509Certificate()?.subject ?? '')?.[1],
    sni: typeof socket.servername === 'string' ? socket.servername : undefined,
  };
  const received = inNotation(role, {
    method,
    target: url,
    ...(bytes > 0 && { bytes }),
    ...ofTls,
    ...('authority' in request
      ? { authority: request.authority, ...request.headers }
      : request.headersDistinct),
  });
  return { service, pod: socket.localAddress ?? '', received };
}

const NOT_RECORDED =
  /^(:|sec-websocket-)|^(cache-status|connection|content-length|date|keep-alive|proxy-status|transfer-encoding|user-agent|via)$/;

/** The recording has placeholders for values that change from run to run. */
function inNotation(role: string, headers: Headers): Result {
  const result: Result = {};
  for (const [name, given] of Object.entries(headers)) {
    if (given === undefined || NOT_RECORDED.test(name)) continue;
    const values = [given].flat().map((value) =>
      String(value)
        .replace(/-----BEGIN.*/, 'PEM')
        .replace(/\w{3}, [\w -]{9,11} [\d:]{8} GMT/g, 'DATE')
        .replace(/\b[\da-f]{8}(?:-?[\da-f]{4}){6}\b/g, 'RANDOM'),
    );
    const line = name === 'set-cookie' ? values.map(cookieInNotation).sort().join(' | ') : values.join(', ');
    result[`${role} ${name}`] = shortened(line);
  }
  return result;
}

function shortened(value: string): string {
  return value.length > 400 ? `${value.length} characters` : value;
}

function cookieInNotation(line: string): string {
  const parts = line.split(';').map((part) => part.trim());
  const attributes = parts.splice(1).map((part) => part.replace(/^[\w-]+/, (name) => name.toLowerCase()));
  return [parts.join().replace(/=.{16,}/, '=RANDOM'), ...attributes.sort()].join('; ');
}
