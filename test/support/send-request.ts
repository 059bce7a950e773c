/** The HTTP client of tests and scripts. It connects to 127.0.0.1, and sends the host and the path exactly as given. */
import * as http from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import * as https from 'node:https';
import { connect } from 'node:net';
import type { Readable } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';

import type { ClientProtocol } from './client-protocols.js';

/** A port, or the ports of a plain and a TLS listener. */
type Target = number | { readonly http: number; readonly https: number };

export interface TestRequest extends Pick<
  http.RequestOptions,
  'agent' | 'localAddress' | 'maxHeaderSize' | 'method' | 'signal'
> {
  /** The `Host` header, and the TLS server name. */
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  readonly headers?: http.OutgoingHttpHeaders | undefined;
  readonly body?: string | Buffer | undefined;
  /** The default, `TCP`, is HTTP/1.1. HTTP/1.0 and HTTP/2 are sent without TLS, and HTTP/1.0 also without a body. */
  readonly protocol?: ClientProtocol | 'HTTP/1.0' | 'HTTP/2';
  /** Uses TLS. By default, the server's certificate is verified only if `tls.ca` is set. */
  readonly isSecure?: boolean;
  readonly tls?: ConnectionOptions;
  /** Called with the first bytes of the response body. */
  readonly onBeginning?: (text: string) => void;
}

export interface TestResponse {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  /** Decoded as Latin-1, so that each character is one byte. */
  readonly body: string;
}

const ADDRESS = '127.0.0.1';

/** Rejects unless the whole response arrives. Without `agent`, each request has a new connection. */
export function sendRequest(target: Target, request: TestRequest = {}): Promise<TestResponse> {
  return SENDERS[request.protocol ?? 'TCP'](portOf(target, request), request);
}

/** Like `sendRequest` over HTTP/1.1, but resolves when the head has arrived. The caller must read the body. */
export function openResponse(target: Target, request: TestRequest = {}): Promise<http.IncomingMessage> {
  const { host, path, method, signal, localAddress, maxHeaderSize, agent = false, tls } = request;
  const port = portOf(target, request);
  const headers = { ...(host !== undefined && { host }), ...request.headers };
  const options = { host: ADDRESS, port, path, method, headers, signal, localAddress, maxHeaderSize, agent };
  return new Promise((resolve, reject) => {
    const sent = request.isSecure
      ? https.request({ ...options, servername: host, rejectUnauthorized: tls?.ca !== undefined, ...tls })
      : http.request(options);
    sent.on('response', resolve).on('error', reject).end(request.body);
  });
}

function portOf(target: Target, { isSecure, protocol }: TestRequest): number {
  if (typeof target === 'number') return target;
  return isSecure === true || protocol === 'HTTP/3' ? target.https : target.http;
}

async function readBody(stream: Readable, { onBeginning }: TestRequest = {}): Promise<string> {
  let body = '';
  for await (const text of stream.setEncoding('latin1') as AsyncIterable<string>) {
    if (body === '') onBeginning?.(text);
    body += text;
  }
  return body;
}

const SENDERS = { TCP: sendHttp11, 'HTTP/1.0': sendHttp10, 'HTTP/2': sendHttp2, 'HTTP/3': sendHttp3 };

async function sendHttp11(port: number, request: TestRequest): Promise<TestResponse> {
  const response = await openResponse(port, request);
  const { statusCode: status = 0, headers } = response;
  return { status, headers, body: await readBody(response, request) };
}

async function sendHttp10(port: number, request: TestRequest): Promise<TestResponse> {
  const { host = ADDRESS, path = '/', method = 'GET', localAddress = ADDRESS, headers } = request;
  const socket = connect({ host: ADDRESS, port, localAddress });
  const lines = Object.entries({ host, ...headers }).map(([name, value]) => `${name}: ${String(value)}\r\n`);
  socket.write(`${method} ${path} HTTP/1.0\r\n${lines.join('')}\r\n`);
  const [head = '', ...body] = (await readBody(socket)).split('\r\n\r\n');
  const [statusLine = '', ...fields] = head.split('\r\n');
  const received: http.IncomingHttpHeaders = {};
  for (const field of fields) {
    const name = field.slice(0, field.indexOf(':')).toLowerCase();
    const values = [received[name] ?? [], field.slice(name.length + 1).trim()].flat();
    received[name] = name === 'set-cookie' ? values : values.join(', ');
  }
  return { status: Number(statusLine.split(' ')[1]), headers: received, body: body.join('\r\n\r\n') };
}

async function sendHttp2(port: number, request: TestRequest): Promise<TestResponse> {
  const { host = ADDRESS, path = '/', method = 'GET', localAddress = ADDRESS, headers, body } = request;
  const createConnection = () => connect({ host: ADDRESS, port, localAddress });
  const session = connectHttp2(`http://${host}`, { createConnection });
  try {
    return await new Promise((resolve, reject) => {
      session.on('error', reject);
      // A GET that may have a body bypasses the cache.
      const endStream = method === 'GET' && body === undefined;
      const stream = session.request({ ':path': path, ':method': method, ...headers }, { endStream });
      stream.on('response', (received) => {
        const status = received[':status'] ?? 0;
        resolve(readBody(stream, request).then((text) => ({ status, headers: received, body: text })));
      });
      stream.on('error', reject).end(body);
    });
  } finally {
    session.close();
  }
}

async function sendHttp3(port: number, request: TestRequest): Promise<TestResponse> {
  // Most scripts do not need the engine's QUIC modules.
  const { Http3Agent } = await import('./engine/http3-agent.js');
  const agent = new Http3Agent(port);
  try {
    return await agent.send(request);
  } finally {
    await agent.close();
  }
}
