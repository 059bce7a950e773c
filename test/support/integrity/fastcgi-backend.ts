/** The FastCGI 1.0 responder of the integrity test. */
import type { Socket } from 'node:net';

import type { BackendCall } from './backends.js';
import { ByteReader, fieldLines } from './clients.js';
import { write } from './transfer.js';

const END_REQUEST = 3;
const PARAMS = 4;
const STDIN = 5;
const STDOUT = 6;

/** Reads a request up to its body. Rejects if the connection ends before that. */
export async function acceptFastCgi(socket: Socket): Promise<BackendCall> {
  const reader = new ByteReader(socket);
  const parts: Buffer[] = [];
  for await (const part of contents(reader, PARAMS)) parts.push(part);
  const variables = decodePairs(Buffer.concat(parts));
  const headers = [...variables]
    .filter(([name]) => name.startsWith('HTTP_'))
    .map(([name, value]) => [name.slice(5).toLowerCase().replaceAll('_', '-'), value] as const);
  const put = (bytes: Buffer): Promise<boolean> => write(socket, records(STDOUT, bytes));
  return {
    method: variables.get('REQUEST_METHOD') ?? '',
    path: variables.get('REQUEST_URI') ?? '',
    headers: Object.fromEntries(headers),
    body: contents(reader, STDIN),
    trailers: () => ({}),
    respond: (status, fields) => void put(Buffer.from(fieldLines({ status, ...fields }), 'latin1')),
    put,
    end: () => {
      socket.end(records(END_REQUEST, Buffer.alloc(8)));
    },
    discardBody: () => socket.on('readable', () => void socket.read()),
    abort: () => socket.destroy(),
  };
}

/** The contents of the records of one type, up to the empty record that ends them. */
async function* contents(reader: ByteReader, type: number): AsyncGenerator<Buffer> {
  for (;;) {
    const header = await reader.exactly(8);
    const content = await reader.exactly(header.readUInt16BE(4));
    await reader.exactly(header.readUInt8(6));
    if (header[1] !== type) continue;
    if (content.length === 0) return;
    yield content;
  }
}

function decodePairs(bytes: Buffer): ReadonlyMap<string, string> {
  const pairs = new Map<string, string>();
  let at = 0;
  const length = (): number =>
    bytes.readUInt8(at) < 0x80 ? bytes.readUInt8(at++) : bytes.readUInt32BE((at += 4) - 4) & 0x7fff_ffff;
  const text = (size: number): string => bytes.toString('latin1', at, (at += size));
  while (at < bytes.length) {
    const [nameLength, valueLength] = [length(), length()];
    pairs.set(text(nameLength), text(valueLength));
  }
  return pairs;
}

function records(type: number, bytes: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += 0xffff) {
    const content = bytes.subarray(at, at + 0xffff);
    const padding = -content.length & 7;
    parts.push(Buffer.from([1, type, 0, 1, content.length >> 8, content.length & 0xff, padding, 0]));
    parts.push(content, Buffer.alloc(padding));
  }
  return Buffer.concat(parts);
}
