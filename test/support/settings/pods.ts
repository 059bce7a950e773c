/**
 * The backends of the settings tests. On its port, a pod speaks whatever its client begins. A path, or
 * the first bytes of a stream, contains `M<id>_<verb>`: the ID identifies the exchange, and the verb selects the response.
 */
import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import { createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import * as tls from 'node:tls';

import { output, record, serveCgi } from '../fastcgi-application.js';
import { freePort } from '../free-port.js';
import { freePorts } from '../free-ports.js';
import { silentPort } from '../silent-port.js';
import { once } from '../until.js';
import { AUTHORITY, ISSUER, KEY_SET, SERVER, tokenWith } from './credentials.js';
import { KINDS } from './traffic-kinds.js';

/** `second` fails health checks. Nothing listens at `dead`, and `silent` accepts no connection. */
export const POD_ADDRESSES = {
  first: '127.0.1.1',
  second: '127.0.1.2',
  clusterIp: '127.0.1.3',
  authorizer: '127.0.1.4',
  mirror: '127.0.1.5',
  provider: '127.0.1.6',
  dead: '127.0.1.7',
  silent: '127.0.0.1',
} as const;
export type Pod = keyof typeof POD_ADDRESSES;

export type Verb =
  | 'ok'
  | 'bad' // Guards refuse it.
  | 'big'
  | 'cookie'
  | 'fail'
  | 'flaky' // It fails once.
  | 'sick' // It fails at the second pod.
  | 'hang' // The body is not read, and no response is sent.
  | 'echo'
  | 'events'
  | 'download'
  | 'upload';

export const DOWNLOAD_BYTES = 1_000;

interface Connection {
  readonly pod: Pod;
  readonly isProxied?: boolean;
  readonly serverName?: unknown;
  readonly clientName?: unknown;
}

export interface Visit extends Connection {
  /** The same object for all exchanges of a connection. */
  readonly connection: object;
  readonly url?: string;
  readonly method?: string | undefined;
  readonly version?: number;
  /** For FastCGI, the variables, spelled like headers. */
  readonly headers: http.IncomingHttpHeaders;
  bodyBytes?: number;
}

interface Reply {
  readonly status: number;
  readonly headers: http.OutgoingHttpHeaders;
  readonly body: string;
}

type Request = http.IncomingMessage | http2.Http2ServerRequest;

export function grpcMessage(text: string): string {
  return String.fromCharCode(0, 0, text.length >> 16, (text.length >> 8) & 0xff, text.length & 0xff) + text;
}

export class Pods {
  port = 0;
  silentPort = 0;
  /** Those of the pod at the cluster IP. */
  servicePorts: readonly number[] = [];
  /** By ID of the exchange. */
  readonly visits = new Map<string, Visit[]>();
  /** By ID: sends more of a response to `events` or `download`. A mirror has none, because its response reaches no client. */
  readonly writers = new Map<string, (text: string) => void>();
  readonly #connections = new Map<string, Connection>();
  readonly #sockets = new Set<Socket>();
  readonly #stops: (() => unknown)[] = [];
  readonly #http1 = http
    .createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, this.#respond.bind(this))
    .on('upgrade', this.#upgrade.bind(this));
  readonly #http2 = http2
    .createServer({ settings: { enableConnectProtocol: true } }, this.#respond.bind(this) as never)
    .on('connect', this.#respond.bind(this));
  readonly #tls = tls.createServer(
    {
      cert: SERVER.certificate,
      key: SERVER.privateKey,
      ca: AUTHORITY.certificate,
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: ['h2', 'http/1.1'],
    },
    (socket) => {
      const clientName = socket.authorized ? socket.getPeerCertificate().subject.CN : undefined;
      this.#note(socket, { serverName: socket.servername, clientName });
      if (socket.alpnProtocol === 'h2') this.#http2.emit('connection', socket);
      else this.#detect(socket);
    },
  );

  async start(): Promise<void> {
    const silent = await silentPort();
    [this.port, this.silentPort] = [await freePort(), silent.port];
    this.#stops.push(silent.close);
    this.servicePorts = await freePorts(KINDS.length);
    const pods = (['first', 'second', 'authorizer', 'mirror', 'provider'] as const).map(
      (pod) => [pod, this.port] as const,
    );
    for (const [pod, port] of [...pods, ...this.servicePorts.map((one) => ['clusterIp', one] as const)]) {
      const server = createServer((socket) => {
        this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)));
        this.#connections.set(nameOf(socket), { pod });
        this.#detect(socket);
      }).listen({ port, host: POD_ADDRESSES[pod], backlog: 4_096 });
      // The reply names the gateway's socket, and so shows whether a session is still the same.
      const udp = createSocket({ type: 'udp4', recvBufferSize: 2 ** 21 }, (datagram, from) => {
        this.#visit(String(datagram), { pod });
        udp.send(`${pod}/${from.port}`, from.port, from.address);
      }).bind(port, POD_ADDRESSES[pod]);
      await Promise.all([once(server, 'listening'), once(udp, 'listening')]);
      this.#stops.push(() => [server.close(), udp.close()]);
    }
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    for (const stop of this.#stops) await stop();
  }

  #note(socket: Socket, facts: Partial<Connection>): void {
    this.#connections.set(nameOf(socket), { ...this.#connectionOf(socket), ...facts });
  }

  #connectionOf(socket: Socket): Connection {
    return this.#connections.get(nameOf(socket)) ?? { pod: 'dead' };
  }

  #detect(socket: Socket): void {
    socket.on('error', ignore).once('data', (first: Buffer) => {
      const header = /^PROXY .*\r\n/.exec(first.toString('latin1'))?.[0] ?? '';
      const rest = first.subarray(header.length);
      if (header !== '') this.#note(socket, { isProxied: true });
      if (rest.length === 0) this.#detect(socket);
      else this.#serve(socket, rest);
    });
  }

  #serve(socket: Socket, first: Buffer): void {
    const text = first.toString('latin1');
    socket.pause().unshift(first);
    if (first[0] === 0x16) this.#tls.emit('connection', socket);
    else if (text.startsWith('PRI ')) this.#http2.emit('connection', socket);
    else {
      if (first[0] === 1) this.#serveCgi(socket);
      else if (/^[A-Z]+ \//.test(text)) this.#http1.emit('connection', socket);
      else {
        this.#visit(text, this.#connectionOf(socket));
        socket.pipe(socket);
      }
      socket.resume();
    }
  }

  #visit(text: string, connection: Connection, facts: Partial<Visit> = {}) {
    const [, id = '', verb = ''] = /M(\d+)_([a-z]+)/.exec(text) ?? [];
    const visit: Visit = { ...connection, connection, headers: {}, ...facts };
    const visits = [...(this.visits.get(id) ?? []), visit];
    if (id !== '') this.visits.set(id, visits);
    return { id, verb, visit, isFirst: visits.length === 1 };
  }

  #receive({ url = '', headers, method, httpVersionMajor: version, socket }: Request) {
    const text = `${url} ${String(headers['x-original-url'])}`;
    const call = this.#visit(text, this.#connectionOf(socket), { url, headers, method, version });
    return { ...call, reply: replyTo(url, call) };
  }

  #respond(request: Request, response: http.ServerResponse): void {
    const { id, verb, visit, reply } = this.#receive(request);
    const isGrpc = request.headers['content-type'] === 'application/grpc' && reply.status === 200;
    const headers = { ...reply.headers, ...(isGrpc && { 'content-type': 'application/grpc' }) };
    let body = '';
    request.on('error', ignore);
    response.on('error', ignore);
    if (verb === 'hang') return;
    if (verb === 'echo' || request.method === 'CONNECT') {
      response.writeHead(reply.status, headers).flushHeaders();
      request.pipe(response);
    } else if (verb === 'events' || verb === 'download') {
      if (visit.pod !== 'mirror') this.writers.set(id, (text) => response.write(text));
      response.writeHead(200, headers).write('x');
    } else
      request
        .on('data', (chunk) => (body += String(chunk)))
        .on('end', () => {
          visit.bodyBytes = body.length;
          if (request.socket.destroyed) return;
          const text = bodyOf(reply, { verb, visit }, body);
          response.writeHead(reply.status, isGrpc ? headers : { ...headers, 'content-length': text.length });
          if (isGrpc) response.addTrailers({ 'grpc-status': '0' });
          response.end(Buffer.from(isGrpc ? grpcMessage(text) : text, 'latin1'));
        });
  }

  #upgrade(request: http.IncomingMessage, socket: Duplex): void {
    const { verb, reply } = this.#receive(request);
    if (verb === 'hang') return;
    if (reply.status !== 200) {
      socket.end(`HTTP/1.1 ${reply.status} Failed\r\nContent-Length: 0\r\n\r\n`);
      return;
    }
    const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = createHash('sha1').update(key).digest('base64');
    const headers = { connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-accept': accept };
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headerLines({ ...reply.headers, ...headers })}`);
    socket.pipe(socket);
  }

  #serveCgi(socket: Socket): void {
    serveCgi(socket, ({ variables, body }) => {
      const url = variables['REQUEST_URI'] ?? '';
      const spelled = (name: string) =>
        name
          .replace(/^HTTP_/, '')
          .toLowerCase()
          .replaceAll('_', '-');
      const headers = Object.fromEntries(
        Object.entries(variables).map(([name, one]) => [spelled(name), one]),
      );
      const call = this.#visit(url, this.#connectionOf(socket), { headers, bodyBytes: body.length });
      const reply = replyTo(url, call);
      // Like PHP-FPM, it finds no script for a health check without this variable.
      const status = url === '/healthz' && !variables['SCRIPT_FILENAME'] ? 404 : reply.status;
      const text = bodyOf(reply, call, String(body));
      const head = headerLines({
        status,
        ...reply.headers,
        ...(call.verb === 'ok' && { 'content-length': text.length }),
      });
      if (call.verb === 'events') {
        if (call.visit.pod !== 'mirror') this.writers.set(call.id, (text) => socket.write(record(6, text)));
        socket.write(record(6, `${head}x`));
      }
      return ['hang', 'events'].includes(call.verb) ? undefined : output(head + text);
    });
  }
}

interface Call {
  readonly verb: string;
  readonly visit: Visit;
}

const HEADERS_BY_VERB: Readonly<Record<string, http.OutgoingHttpHeaders>> = {
  cookie: { 'set-cookie': 'a=b; Domain=inner.test; Path=/inner', location: 'http://inner.test/next' },
  events: { 'content-type': 'text/event-stream', 'cache-control': 'no-cache' },
  download: { 'content-type': 'application/zip', 'content-length': DOWNLOAD_BYTES },
};

function replyTo(url: string, { verb, visit, isFirst }: Call & { readonly isFirst: boolean }): Reply {
  if (visit.pod === 'provider')
    return {
      status: 200,
      headers: { 'content-type': 'application/json' },
      body: url.includes('keys') ? KEY_SET : DISCOVERY,
    };
  if (visit.pod === 'authorizer') return decisionOn({ verb, visit });
  const isSick = url.startsWith('/healthz') ? failsCheck(visit) : visit.pod === 'second' && verb === 'sick';
  return {
    status: isSick || verb === 'fail' || (verb === 'flaky' && isFirst) ? 503 : 200,
    headers: { 'content-type': 'text/plain', 'cache-control': 'max-age=3600', ...HEADERS_BY_VERB[verb] },
    body: verb === 'big' ? 'x'.repeat(100_000) : 'pod',
  };
}

/** Any pod fails a health check that is a POST or has `sick.test` in a header. */
function failsCheck({ pod, method, headers }: Visit): boolean {
  const values = [method, ...Object.values(headers)];
  return pod === 'second' || values.includes('POST') || values.includes('sick.test');
}

function decisionOn({ verb, visit }: Call): Reply {
  const status = visit.headers.authorization === undefined ? 401 : 200;
  return { status: verb === 'flaky' ? 503 : status, headers: { 'x-user': 'ann' }, body: '' };
}

const DISCOVERY = JSON.stringify({
  issuer: ISSUER,
  authorization_endpoint: `${ISSUER}/authorize`,
  token_endpoint: `${ISSUER}/token`,
  jwks_uri: `${ISSUER}/keys`,
  id_token_signing_alg_values_supported: ['ES256'],
});

/** The provider's authorization code is the nonce of the login. */
function bodyOf({ body }: Reply, { verb, visit }: Call, received: string): string {
  const nonce = visit.pod === 'provider' && new URLSearchParams(received).get('code');
  if (nonce) {
    const claims = { nonce, iat: Math.floor(Date.now() / 1_000), team: 'blue' };
    return JSON.stringify({
      token_type: 'Bearer',
      access_token: 'access',
      expires_in: 7_200,
      id_token: tokenWith(claims),
    });
  }
  return verb === 'upload' ? `got ${received.length}` : body;
}

function headerLines(headers: http.OutgoingHttpHeaders): string {
  return `${Object.entries(headers)
    .map(([name, value]) => `${name}: ${String(value)}\r\n`)
    .join('')}\r\n`;
}

function nameOf({ localAddress, localPort, remotePort }: Socket): string {
  return `${localAddress} ${localPort} ${remotePort}`;
}

function ignore(): void {
  // Clients leave whenever a probe has seen enough.
}
