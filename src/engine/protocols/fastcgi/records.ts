/** The framing of FastCGI 1.0 (section 3.3), for a connection that carries one request. */
const VERSION = 1;
const REQUEST_ID = 1;
const HEADER_BYTES = 8;
const MAX_CONTENT_BYTES = 0xffff;

const BEGIN_REQUEST = 1;
export const END_REQUEST = 3;
const PARAMS = 4;
const STDIN = 5;
export const STDOUT = 6;
export const STDERR = 7;

/** The responder role and no flags, so the application closes the connection after its response. */
const RESPONDER = Buffer.from([0, 1, 0, 0, 0, 0, 0, 0]);

/** The application's output is not valid FastCGI, or not a valid CGI response. */
export class BadResponse extends Error {}

/** Everything before the body. Texts are latin-1, a character for each byte. */
export function encodeBeginning(variables: ReadonlyMap<string, string>): Buffer {
  // One record per pair, because PHP cannot read a pair that spans two records.
  const pairs = [...variables].flatMap(([name, value]) =>
    recordsOf(PARAMS, Buffer.concat([lengthOf(name), lengthOf(value), Buffer.from(name + value, 'latin1')])),
  );
  return Buffer.concat([...recordsOf(BEGIN_REQUEST, RESPONDER), ...pairs, headerOf(PARAMS, 0)]);
}

/** A copy of a part of the body, with its framing, after the bytes of `before`. */
export function encodeBody(bytes: Buffer, isLast: boolean, ...before: readonly Buffer[]): Buffer {
  return Buffer.concat([...before, ...recordsOf(STDIN, bytes), ...(isLast ? [headerOf(STDIN, 0)] : [])]);
}

/** Returns no records for empty input, because an empty record would end its stream. */
function recordsOf(type: number, bytes: Buffer): readonly Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += MAX_CONTENT_BYTES) {
    const content = bytes.subarray(at, at + MAX_CONTENT_BYTES);
    parts.push(headerOf(type, content.length), content);
  }
  return parts;
}

function headerOf(type: number, length: number): Buffer {
  return Buffer.from([VERSION, type, 0, REQUEST_ID, length >> 8, length & 0xff, 0, 0]);
}

/** Section 3.4: one byte, or four with the highest bit set. */
function lengthOf({ length }: string): Buffer {
  if (length < 0x80) return Buffer.from([length]);
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(length + 0x80000000);
  return bytes;
}

export interface FastCgiRecord {
  readonly type: number;
  readonly content: Buffer;
}

/** Parses records from bytes that may be split anywhere. */
export class RecordReader {
  #rest = Buffer.alloc(0);

  /**
   * Returns copies of the records that these bytes complete.
   * @throws BadResponse
   */
  read(bytes: Buffer): readonly FastCgiRecord[] {
    let rest = Buffer.concat([this.#rest, bytes]);
    const records: FastCgiRecord[] = [];
    while (rest.length >= HEADER_BYTES) {
      if (rest[0] !== VERSION || rest.readUInt16BE(2) !== REQUEST_ID)
        throw new BadResponse('the backend does not speak FastCGI');
      const end = HEADER_BYTES + rest.readUInt16BE(4);
      const next = end + rest.readUInt8(6);
      if (next > rest.length) break;
      records.push({ type: rest.readUInt8(1), content: rest.subarray(HEADER_BYTES, end) });
      rest = rest.subarray(next);
    }
    this.#rest = rest;
    return records;
  }
}
