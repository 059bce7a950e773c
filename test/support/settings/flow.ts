/** One client for every kind of traffic. */
import { createSocket } from 'node:dgram';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import { connect } from 'node:net';
import type { Readable } from 'node:stream';
import * as tls from 'node:tls';

import type { IssuedCertificate } from '../certificates.js';
import { ALLOWED } from './credentials.js';
import { grpcMessage, type Verb } from './pods.js';
import { isStream, type Kind, SECURE_KINDS } from './traffic-kinds.js';

export interface Target {
  readonly kind: Kind;
  readonly address: string;
  readonly port: number;
  readonly host: string;
}

/** A stream has only a verb, a client address and a certificate. */
export interface FlowRequest {
  readonly verb?: Verb;
  /** Repeats the path of an earlier flow. */
  readonly id?: string;
  readonly path?: (own: string) => string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly from?: string;
  readonly certificate?: IssuedCertificate;
}

const STATUS_OF_GRPC: Readonly<Record<string, number>> = {
  0: 200,
  4: 504,
  7: 403,
  8: 429,
  12: 404,
  14: 503,
  16: 401,
};

let count = 0;

/** An exchange, connection or session. It has the status 200 once it works, whatever its protocol. */
export class Flow {
  readonly id: string;
  status = 0;
  headers: http.IncomingHttpHeaders = {};
  body = '';
  /** The gateway has the request, or gets it without a further round trip. */
  isSent = false;
  isOver = false;
  write: (text: string) => void = () => undefined;
  /** Ends an upload. Over HTTP/1.1, its length does that. */
  endBody: () => void = () => undefined;
  close: () => void = () => undefined;
  readonly #target: Target;
  readonly #request: FlowRequest;
  readonly #path: string;

  constructor(target: Target, request: FlowRequest) {
    this.id = request.id ?? String((count += 1));
    const own = `/app.Service/M${this.id}_${request.verb ?? 'ok'}`;
    [this.#target, this.#request, this.#path] = [target, request, request.path?.(own) ?? own];
    const { kind } = target;
    if (kind === 'udp') this.#openUdp();
    else if (isStream(kind)) this.#openStream();
    else if (kind === 'http3') void this.#openHttp3();
    else if (['http2', 'websocket2', 'grpc'].includes(kind)) this.#openHttp2();
    else this.#openHttp1();
  }

  get #isUpload(): boolean {
    return this.#request.verb === 'upload';
  }

  get #method(): string {
    return this.#request.body === undefined && !this.#isUpload ? 'GET' : 'POST';
  }

  readonly #end = (): void => {
    this.isOver = true;
  };

  #follow(stream: Readable): void {
    stream.on('data', (chunk: Buffer) => (this.body += chunk.toString('latin1')));
    stream.on('error', this.#end).on('close', this.#end);
  }

  #connect(protocols?: string[]) {
    const { kind, address: host, port, host: servername } = this.#target;
    const { from: localAddress = ALLOWED, certificate } = this.#request;
    const socket = connect({ host, port, localAddress }).on('error', this.#end);
    if (!SECURE_KINDS.includes(kind)) return socket;
    const secureContext = contextOf(certificate);
    const secured = tls.connect({
      socket,
      servername,
      secureContext,
      rejectUnauthorized: false,
      ALPNProtocols: protocols,
    });
    // An HTTP/2 session does not report an alert that follows the handshake.
    return protocols ? secured.on('error', this.#end).on('close', this.#end) : secured;
  }

  #openUdp(): void {
    const { address, port } = this.#target;
    const socket = createSocket('udp4', (datagram) => {
      this.status = 200;
      this.body += `${String(datagram)}\n`;
    }).bind(0, this.#request.from ?? ALLOWED);
    this.write = (text) => {
      socket.send(text, port, address, () => (this.isSent = true));
    };
    this.close = () => {
      if (!this.isOver) socket.close();
      this.#end();
    };
    this.write(this.#path);
  }

  #openStream(): void {
    const socket = this.#connect();
    this.#follow(socket.once('data', () => (this.status = 200)));
    [this.write, this.close] = [(text) => socket.write(text), () => socket.destroy()];
    this.write(this.#path);
  }

  #openHttp1(): void {
    const { kind, host } = this.#target;
    const upgrade = kind === 'websocket' && {
      connection: 'upgrade',
      upgrade: 'websocket',
      ...WEBSOCKET_HEADERS,
    };
    const headers = { host, connection: 'close', ...this.#request.headers, ...upgrade };
    const socket = this.#connect();
    const sent = http.request({
      createConnection: () => socket,
      path: this.#path,
      method: this.#method,
      headers,
    });
    [this.write, this.close] = [(text) => sent.write(text), () => socket.destroy()];
    sent.on('error', this.#end);
    sent.on('response', (response) => {
      [this.status, this.headers] = [response.statusCode ?? 0, response.headers];
      this.#follow(response);
    });
    sent.on('upgrade', (response) => {
      [this.status, this.headers, this.write] = [200, response.headers, (text) => socket.write(text)];
      this.#follow(socket);
    });
    if (this.#isUpload) sent.write('x', () => (this.isSent = true));
    else sent.end(upgrade ? undefined : this.#request.body);
  }

  #openHttp2(): void {
    const { kind, host } = this.#target;
    const { verb, body, headers } = this.#request;
    const session = http2.connect(`https://${host}`, { createConnection: () => this.#connect(['h2']) });
    this.close = () => {
      session.destroy();
    };
    session.on('error', this.#end).on('close', this.#end);
    session.once('remoteSettings', () => {
      const fields = { ':method': this.#method, ':path': this.#path, ...HTTP2_HEADERS[kind], ...headers };
      const stream = session.request(fields, { endStream: fields[':method'] === 'GET' });
      const onFields = (received: http2.IncomingHttpHeaders): void => {
        const code = received['grpc-status'];
        this.headers = { ...this.headers, ...received };
        this.status =
          code === undefined ? Number(this.headers[':status']) : (STATUS_OF_GRPC[String(code)] ?? 400);
      };
      this.#follow(stream.on('response', onFields).on('trailers', onFields));
      // The stream of a request whose body is unfinished does not close.
      stream.on('end', this.#end);
      const encode = (text: string) => Buffer.from(kind === 'grpc' ? grpcMessage(text) : text, 'latin1');
      [this.write, this.endBody] = [(text) => stream.write(encode(text)), () => stream.end()];
      if (this.#isUpload || verb === 'echo') stream.write(encode('x'), () => (this.isSent = true));
      else if (fields[':method'] === 'POST') stream.end(encode(body ?? ''));
    });
  }

  async #openHttp3(): Promise<void> {
    // The tables of the manual do not need the engine's QUIC modules.
    const { dataFrame, Http3Client, requestFrame } = await import('../engine/http3-client.js');
    const { address, port, host } = this.#target;
    const { from: localAddress = ALLOWED, certificate, headers, body } = this.#request;
    const options = {
      address,
      serverName: host,
      localAddress,
      pollMs: 250,
      ...(certificate && { certificate }),
    };
    const client = await Http3Client.connect(port, options);
    this.close = () => {
      client.close();
    };
    void client.until(() => client.closeCode !== undefined).then(this.#end);
    const head = requestFrame(this.#path, { ':method': this.#method, ':authority': host, ...headers });
    const call = await client.open(Buffer.alloc(0), false);
    void call.send(body === undefined ? head : Buffer.concat([head, dataFrame(body)]), true);
    await call.receive(() => this.#copy(call));
    this.#copy(call);
    this.#end();
  }

  #copy({
    status,
    headers,
    body,
  }: {
    status: number;
    headers: http.IncomingHttpHeaders;
    body: Buffer;
  }): false {
    [this.status, this.headers, this.body] = [status, headers, body.toString('latin1')];
    return false;
  }
}

const WEBSOCKET_HEADERS = { 'sec-websocket-version': '13', 'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==' };

const HTTP2_HEADERS: Partial<Record<Kind, Readonly<Record<string, string>>>> = {
  grpc: { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' },
  websocket2: { ':method': 'CONNECT', ':protocol': 'websocket', 'sec-websocket-version': '13' },
};

const contexts = new Map<IssuedCertificate | undefined, tls.SecureContext>();

/** Creating a context costs more than a handshake. */
function contextOf(own: IssuedCertificate | undefined): tls.SecureContext {
  const context =
    contexts.get(own) ?? tls.createSecureContext(own && { cert: own.certificate, key: own.privateKey });
  contexts.set(own, context);
  return context;
}
