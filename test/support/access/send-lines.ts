/** Sends header and trailer lines exactly as given, over each HTTP version. */
import { once } from 'node:events';
import { connect as connectHttp2, type IncomingHttpHeaders, type IncomingHttpStatusHeader } from 'node:http2';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

import type { HttpVersion } from '../../../src/engine/pipeline/exchange/message/heads.js';

export type Lines = readonly (readonly [name: string, value: string])[];

export interface LineRequest {
  readonly host: string;
  readonly path: string;
  readonly headers: Lines;
  /** With trailers, the request is a POST with a body. HTTP/1.0 has none. */
  readonly trailers?: Lines | undefined;
}

export interface LineResponse {
  readonly status: number;
  readonly body: string;
}

type Sender = (ports: { httpPort: number; httpsPort: number }, request: LineRequest) => Promise<LineResponse>;

const methodOf = ({ trailers }: LineRequest): string => (trailers ? 'POST' : 'GET');
const lowerCase = (lines: Lines): Lines => lines.map(([name, value]) => [name.toLowerCase(), value]);

/** The responses must have a `Content-Length`. */
const sendHttp1 =
  (version: string): Sender =>
  async ({ httpPort }, request) => {
    const { host, path, headers, trailers } = request;
    const section = (lines: Lines): string => `${lines.map((line) => `${line.join(': ')}\r\n`).join('')}\r\n`;
    const framing: Lines = trailers ? [['Transfer-Encoding', 'chunked']] : [];
    const socket = connect(httpPort, '127.0.0.1');
    socket.write(
      `${methodOf(request)} ${path} HTTP/${version}\r\n` +
        section([['Host', host], ['Connection', 'close'], ...framing, ...headers]) +
        (trailers ? `4\r\nbody\r\n0\r\n${section(trailers)}` : ''),
    );
    const received = await text(socket);
    return { status: Number(received.slice(9, 12)), body: received.slice(received.indexOf('\r\n\r\n') + 4) };
  };

const sendHttp2: Sender = async ({ httpPort }, request) => {
  const { host, path, headers, trailers } = request;
  const grouped = (lines: Lines): Record<string, string[]> => {
    const fields: Record<string, string[]> = {};
    for (const [name, value] of lowerCase(lines)) (fields[name] ??= []).push(value);
    return fields;
  };
  const session = connectHttp2(`http://127.0.0.1:${httpPort}`);
  try {
    const head = { ':method': methodOf(request), ':authority': host, ':path': path, ...grouped(headers) };
    const stream = session.request(head, { endStream: !trailers, waitForTrailers: trailers !== undefined });
    if (trailers)
      stream
        .on('wantTrailers', () => {
          stream.sendTrailers(grouped(trailers));
        })
        .end('body');
    const [response] = (await once(stream, 'response')) as [IncomingHttpHeaders & IncomingHttpStatusHeader];
    return { status: response[':status'] ?? 0, body: await text(stream) };
  } finally {
    session.destroy();
  }
};

const sendHttp3: Sender = async ({ httpsPort }, request) => {
  const { dataFrame, Http3Client, linesFrame } = await import('../engine/http3-client.js');
  const { host, path, headers, trailers } = request;
  const pseudo = { ':method': methodOf(request), ':scheme': 'https', ':authority': host, ':path': path };
  const head = linesFrame([...Object.entries(pseudo), ...lowerCase(headers)]);
  const rest = trailers ? [dataFrame('body'), linesFrame(lowerCase(trailers))] : [];
  const client = await Http3Client.connect(httpsPort, { serverName: host });
  try {
    const call = await (await client.open(Buffer.concat([head, ...rest]), true)).receive();
    return { status: call.status, body: call.body.toString('latin1') };
  } finally {
    client.close();
  }
};

export const SENDERS: Readonly<Record<HttpVersion, Sender>> = {
  '1.0': sendHttp1('1.0'),
  '1.1': sendHttp1('1.1'),
  '2.0': sendHttp2,
  '3.0': sendHttp3,
};
