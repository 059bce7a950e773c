import type { IncomingHttpHeaders } from 'node:http';

import type { IssuedCertificate } from '../certificates.js';
import { dataFrame, Http3Client, requestFrame } from './http3-client.js';
import type { TestRequest, TestResponse } from '../send-request.js';

type AgentRequest = TestRequest & { readonly certificate?: IssuedCertificate };

/** Sends requests over HTTP/3, with one connection for each client address and certificate. */
export class Http3Agent {
  readonly #port: number;
  readonly #clients = new Map<string, Promise<Http3Client>>();

  constructor(port: number) {
    this.#port = port;
  }

  /** Rejects if the stream is reset. */
  async send(request: AgentRequest): Promise<TestResponse> {
    const { host = 'localhost', path = '/', method = 'GET', headers = {}, body, onBeginning } = request;
    const { connection: _, upgrade, 'transfer-encoding': chunked, ...fields } = headers;
    const head = requestFrame(path, {
      // RFC 9220: extended CONNECT replaces Upgrade.
      ...(upgrade === undefined
        ? { ':method': method }
        : { ':method': 'CONNECT', ':protocol': upgrade, 'sec-websocket-version': '13' }),
      ':authority': host,
      ...(body !== undefined &&
        chunked === undefined && { 'content-length': String(Buffer.byteLength(body)) }),
      ...Object.fromEntries(
        Object.entries(fields).map(([name, value]) => [name.toLowerCase(), [value].flat().join(', ')]),
      ),
    });
    const client = await this.#clientFor(request);
    if (client.closeCode !== undefined) throw new Error(`the connection was closed with ${client.closeCode}`);
    const call = await client.open(body === undefined ? head : Buffer.concat([head, dataFrame(body)]), true);
    if (onBeginning) onBeginning((await call.receive(() => call.body.length > 0)).body.toString('latin1'));
    await call.receive();
    call.stream.release();
    if (call.state === 'reset') throw new Error(`the stream for ${host}${path} was reset`);
    return { status: call.status, headers: toNodeHeaders(call.headers), body: call.body.toString('latin1') };
  }

  async close(): Promise<void> {
    for (const client of await Promise.all(this.#clients.values())) client.close();
  }

  #clientFor({
    host = 'localhost',
    localAddress = '127.0.0.1',
    certificate,
  }: AgentRequest): Promise<Http3Client> {
    const key = `${localAddress} ${certificate?.certificate ?? ''}`;
    const client =
      this.#clients.get(key) ??
      Http3Client.connect(this.#port, {
        serverName: host,
        localAddress,
        ...(certificate && { certificate }),
      });
    this.#clients.set(key, client);
    return client;
  }
}

function toNodeHeaders(fields: Readonly<Record<string, string>>): IncomingHttpHeaders {
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([name]) => name !== ':status')
      .map(([name, lines]) => [
        name,
        name === 'set-cookie' ? lines.split('\n') : lines.replaceAll('\n', ', '),
      ]),
  );
}
