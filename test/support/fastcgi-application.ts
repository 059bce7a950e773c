import { type AddressInfo, createServer, type Socket } from 'node:net';

import { once } from './until.js';

export interface CgiCall {
  readonly variables: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

/** A record of the request 1, with padding. */
export function record(type: number, content: string): Buffer {
  const { length } = content;
  const header = Buffer.from([1, type, 0, 1, length >> 8, length & 0xff, 3, 0]);
  return Buffer.concat([header, Buffer.from(content, 'latin1'), Buffer.alloc(3)]);
}

/** All that an application sends that writes this, and something to its log. */
export function output(text: string): Buffer {
  const parts = (text.match(/[^]{1,40000}/g) ?? []).map((part) => record(6, part));
  return Buffer.concat([record(7, 'a notice'), ...parts, record(6, ''), record(3, '\0'.repeat(8))]);
}

/** A FastCGI responder on the loopback address. */
export async function startApplication(
  response: (call: CgiCall) => Buffer,
): Promise<{ readonly port: number; stop(): void }> {
  const server = createServer((socket) => {
    serveCgi(socket, response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, stop: () => server.close() };
}

/** Responds to the one request of a connection. Without a response, the connection stays open. */
export function serveCgi(socket: Socket, response: (call: CgiCall) => Buffer | undefined): void {
  let rest = Buffer.alloc(0);
  const params: Buffer[] = [];
  const body: Buffer[] = [];
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes: Buffer) => {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= 8 && rest.length >= 8 + rest.readUInt16BE(4)) {
      const [type, content] = [rest[1], rest.subarray(8, 8 + rest.readUInt16BE(4))];
      rest = rest.subarray(8 + content.length);
      if (type === 4) params.push(content);
      if (type === 5) body.push(content);
      if (type !== 5 || content.length > 0) continue;
      const sent = response({ variables: pairsOf(Buffer.concat(params)), body: Buffer.concat(body) });
      if (sent) socket.end(sent);
    }
  });
}

function pairsOf(bytes: Buffer): Record<string, string> {
  const pairs: Record<string, string> = {};
  let at = 0;
  const length = (): number =>
    bytes[at]! < 0x80 ? bytes[at++]! : bytes.readUInt32BE((at += 4) - 4) - 2 ** 31;
  while (at < bytes.length) {
    const [name = '', value = ''] = [length(), length()].map((count) =>
      bytes.toString('latin1', at, (at += count)),
    );
    pairs[name] = value;
  }
  return pairs;
}
