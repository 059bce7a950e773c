/**
 * The HTTP clients of the warm-up, which understand only the sample traffic. Running and compiling Node's clients would
 * take more of the warm-up's time than the gateway's own code.
 */
import type { Socket } from 'node:net';

import {
  CANCEL,
  DATA,
  FLAG_ACK,
  FLAG_END_HEADERS,
  FLAG_END_STREAM,
  FRAME_HEADER_LENGTH,
  HEADERS,
  MAX_FRAME_LENGTH,
  RST_STREAM,
  SETTINGS,
  SETTINGS_ENABLE_PUSH,
  SETTINGS_INITIAL_WINDOW_SIZE,
  SETTINGS_MAX_FRAME_SIZE,
  SETTINGS_MAX_HEADER_LIST_SIZE,
  WINDOW_UPDATE,
} from '../../engine/protocols/http2/frame.js';
import { HeaderEncoder } from '../../engine/protocols/http2/hpack/header-encoder.js';
import { MessageReader, writeLater } from './sample-origin.js';

export interface SampleRequest {
  readonly method: 'GET' | 'POST';
  readonly host: string;
  readonly path: string;
  readonly fields: readonly { readonly name: string; readonly value: string }[];
  readonly body: string;
}

export interface SampleClient {
  send(request: SampleRequest): void;
  read(bytes: Buffer, length: number): void;
}

/** Called once for each request. `isOk` means a complete response with status 200. */
type OnResponse = (isOk: boolean) => void;

export class Http1Client implements SampleClient {
  readonly #socket: Socket;
  readonly #reader: MessageReader;

  constructor(socket: Socket, onResponse: OnResponse) {
    this.#socket = socket;
    this.#reader = new MessageReader((head) => {
      onResponse(head.startsWith('HTTP/1.1 200'));
    });
  }

  send({ method, host, path, fields, body }: SampleRequest): void {
    let head = `${method} ${path} HTTP/1.1\r\nHost: ${host}\r\n`;
    for (const { name, value } of fields) head += `${name}: ${value}\r\n`;
    const isSplit = isBodyLate(body);
    this.#socket.write(`${head}\r\n${isSplit ? '' : body}`, 'latin1');
    if (isSplit) writeLater(this.#socket, body);
  }

  read(bytes: Buffer, length: number): void {
    this.#reader.read(bytes, length);
  }
}

/** More than a visit receives, so that the client needs no flow control. */
const WINDOW = 2 ** 24;
const CANCELLED_EVERY = 37;
/** `:status: 200` in the static table (RFC 7541 appendix A). */
const STATUS_OK = 0x88;
const GREETING = [
  'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  frame(
    SETTINGS,
    0,
    0,
    setting(SETTINGS_ENABLE_PUSH, 0) +
      setting(SETTINGS_INITIAL_WINDOW_SIZE, WINDOW) +
      setting(SETTINGS_MAX_FRAME_SIZE, MAX_FRAME_LENGTH) +
      setting(SETTINGS_MAX_HEADER_LIST_SIZE, 2 ** 18),
  ),
  frame(WINDOW_UPDATE, 0, 0, uint32(WINDOW)),
].join('');

export class Http2Client implements SampleClient {
  readonly #socket: Socket;
  readonly #onResponse: OnResponse;
  readonly #encoder = new HeaderEncoder();
  /** Whether the status is 200, for each open stream. */
  readonly #streams = new Map<number, boolean>();
  /** The header of the current frame, and the first byte of its payload. */
  readonly #frame = Buffer.alloc(FRAME_HEADER_LENGTH + 1);
  #frameBytes = 0;
  #lastId = -1;
  #output = '';

  constructor(socket: Socket, onResponse: OnResponse) {
    this.#socket = socket;
    this.#onResponse = onResponse;
    socket.write(GREETING, 'latin1');
  }

  /** The request is written at the end of the current or next read. */
  send({ method, host, path, fields, body }: SampleRequest): void {
    const id = (this.#lastId += 2);
    const encoder = this.#encoder;
    encoder.begin();
    encoder.field(':method', method);
    encoder.field(':authority', host);
    encoder.field(':scheme', 'https');
    encoder.field(':path', path);
    for (const { name, value } of fields) {
      // Browsers send each cookie as a field of its own (RFC 9113 §8.2.3).
      if (name === 'Cookie') for (const cookie of value.split('; ')) encoder.field('cookie', cookie);
      else encoder.field(name.toLowerCase(), value);
    }
    const flags = FLAG_END_HEADERS | (body === '' ? FLAG_END_STREAM : 0);
    this.#output += frame(HEADERS, flags, id, encoder.bytes.toString('latin1', 0, encoder.length));
    if (isBodyLate(body)) {
      this.#flush();
      writeLater(this.#socket, frame(DATA, FLAG_END_STREAM, id, body));
    } else if (body !== '') this.#output += frame(DATA, FLAG_END_STREAM, id, body);
    this.#streams.set(id, false);
    if (body !== '' || id % CANCELLED_EVERY !== 0) return;
    this.#flush();
    this.#output += frame(RST_STREAM, 0, id, uint32(CANCEL));
    this.#end(id, false);
  }

  read(bytes: Buffer, length: number): void {
    const start = this.#frame;
    for (let at = 0; at < length;) {
      let count = 1;
      if (this.#frameBytes < start.length) start[this.#frameBytes] = bytes[at] ?? 0;
      else count = Math.min(length - at, this.#missingBytes());
      at += count;
      this.#frameBytes += count;
      if (this.#frameBytes >= FRAME_HEADER_LENGTH && this.#missingBytes() === 0) this.#endFrame();
    }
    this.#flush();
  }

  #missingBytes(): number {
    return FRAME_HEADER_LENGTH + this.#frame.readUIntBE(0, 3) - this.#frameBytes;
  }

  #endFrame(): void {
    const type = this.#frame[3];
    const flags = this.#frame[4] ?? 0;
    const id = this.#frame.readUInt32BE(5);
    this.#frameBytes = 0;
    if (type === SETTINGS && flags !== FLAG_ACK) this.#output += frame(SETTINGS, FLAG_ACK, 0, '');
    if (!this.#streams.has(id)) return;
    if (type === HEADERS) this.#streams.set(id, this.#frame[FRAME_HEADER_LENGTH] === STATUS_OK);
    if (type === DATA && id % 4 === 1)
      this.#output += frame(WINDOW_UPDATE, 0, id % 8 === 1 ? id : 0, uint32(4096));
    if (type === RST_STREAM) this.#end(id, false);
    else if (flags & FLAG_END_STREAM) this.#end(id, this.#streams.get(id) === true);
  }

  #end(id: number, isOk: boolean): void {
    this.#streams.delete(id);
    this.#onResponse(isOk);
  }

  #flush(): void {
    if (this.#output !== '' && this.#socket.writable) this.#socket.write(this.#output, 'latin1');
    this.#output = '';
  }
}

function isBodyLate(body: string): boolean {
  return body.length % 3 === 1;
}

function frame(type: number, flags: number, id: number, payload: string): string {
  return uint32((payload.length << 8) | type) + String.fromCharCode(flags) + uint32(id) + payload;
}

function setting(id: number, value: number): string {
  return String.fromCharCode(0, id) + uint32(value);
}

function uint32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >> 16) & 0xff, (value >> 8) & 0xff, value & 0xff);
}
