/**
 * The contract between the clients and the backends of all stacks. A call is one request. Its fields travel to the
 * backend as the query, or as the gRPC metadata `x-call`. Both bodies are the start of one endless pattern.
 */
import { crc32 } from 'node:zlib';

import { seededRandom } from '../../test/support/seeded-random.js';

/** Sizes are in bytes. A number that is 0 turns its behavior off, and 1 turns a switch on. */
export const DEFAULT_CALL = {
  /** The client sends a body of this size, in chunks with a pause between them. */
  upload: 0,
  uploadChunk: 65_536,
  uploadGapMs: 0,
  /** A Go client ends a body without a length with a trailer. */
  trailer: 0,
  /** The size of a request header, as for a JWT. */
  tokenBytes: 20,
  /** The backend waits before it reads the body. */
  stallMs: 0,
  /** The backend responds when it has read this much, and ignores the rest. */
  earlyAfter: 0,
  /** The backend waits before it responds. */
  delayMs: 0,
  /** The HTTP status or the gRPC code. */
  status: 200,
  /** The response header `X-Note`, or the gRPC status message. */
  note: '',
  type: 'text/plain',
  /** The backend sends a body of this size, in chunks with a pause between them. */
  size: 100,
  chunk: 65_536,
  gapMs: 0,
  /** A Go backend compresses the response. */
  gzip: 0,
  /** Both bodies have a `Content-Length`. */
  sized: 0,
  /** The most that either side reads at once, where the application decides that. */
  buffer: 32_768,
  /** The client waits after its first read, and after every read. */
  readPauseMs: 0,
  readGapMs: 0,
  /** The client cancels when it has read this much. */
  cancelAfter: 0,
  deadlineMs: 0,
  /** The client reports every read, not only the first. */
  watch: 0,
};

export type Call = Readonly<typeof DEFAULT_CALL>;

/** What the client saw. */
export interface Outcome {
  readonly error?: string | undefined;
  readonly status?: string | undefined;
  readonly note?: string | undefined;
  /** The digest of the response body. */
  readonly body: string;
  /** The digest of the request body, which the backend returns in `X-Received`. */
  readonly received?: string | undefined;
}

export const LARGEST_CHUNK = 3_000_000;

/** A prime, so that a lost or repeated chunk changes the digest. */
const PERIOD = 3_000_017;

/** Random hexadecimal digits, which compress to about half. Other processes read them from the file `pattern`. */
export const PATTERN = hexadecimalDigits();

const TWICE = Buffer.concat([PATTERN, PATTERN]);

function hexadecimalDigits(): Buffer {
  const random = seededRandom(1);
  const words = new Uint32Array(Math.ceil(PERIOD / 8)).map(() => random() * 2 ** 32);
  return Buffer.from(Buffer.from(words.buffer).toString('hex')).subarray(0, PERIOD);
}

export function* chunksOf(size: number, chunk: number): Generator<Buffer> {
  for (let offset = 0; offset < size; offset += chunk)
    yield TWICE.subarray(offset % PERIOD, (offset % PERIOD) + Math.min(chunk, size - offset));
}

export async function* pacedChunks(size: number, chunk: number, gapMs: number): AsyncGenerator<Buffer> {
  let isFirst = true;
  for (const bytes of chunksOf(size, chunk)) {
    if (!isFirst) await pause(gapMs);
    isFirst = false;
    yield bytes;
  }
}

export async function pause(ms: number): Promise<void> {
  if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
}

/** The length and the CRC-32 of a body, written as `length:crc`. */
export class Digest {
  bytes = 0;
  #crc = 0;

  static ofPattern(size: number): string {
    const digest = new Digest();
    for (const chunk of chunksOf(size, LARGEST_CHUNK)) digest.add(chunk);
    return digest.toString();
  }

  add(chunk: Uint8Array): void {
    this.bytes += chunk.length;
    this.#crc = crc32(chunk, this.#crc);
  }

  toString(): string {
    return `${this.bytes}:${this.#crc}`;
  }
}

export function queryOf(fields: Readonly<Record<string, string | number>>): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    .join('&');
}

export function parseCall(query: string): Call {
  const fields = new URLSearchParams(query);
  const entries = Object.entries(DEFAULT_CALL).map(([name, fallback]) => {
    const value = fields.get(name) ?? fallback;
    return [name, typeof fallback === 'number' ? Number(value) : value];
  });
  return Object.fromEntries(entries) as Call;
}

/** Returns what is wrong with the outcome of a call, if anything. */
export function faultOf(call: Call, outcome: Outcome, tookMs: number): string | undefined {
  const bytes = Number.parseInt(outcome.body, 10);
  const seen = `${outcome.error ?? `status ${outcome.status} ${outcome.note?.slice(0, 200)}`}, after ${bytes} bytes`;
  // Each stack reports a deadline in its own way, so only the time counts.
  if (call.deadlineMs > 0) return tookMs < call.deadlineMs * 0.8 ? `before the deadline: ${seen}` : undefined;
  if (call.cancelAfter > 0 ? bytes < call.cancelAfter : !isComplete(call, outcome)) return seen;
  if (outcome.body !== Digest.ofPattern(call.cancelAfter > 0 ? bytes : call.size))
    return `wrong response body: ${seen}`;
  const isUploadRead = call.cancelAfter === 0 && call.earlyAfter === 0;
  return isUploadRead && outcome.received !== Digest.ofPattern(call.upload)
    ? `wrong request body: the backend received ${outcome.received}`
    : undefined;
}

function isComplete(call: Call, { error, status, note = '' }: Outcome): boolean {
  // HTTP allows no spaces at the ends of a field value, so a proxy may trim them.
  return error === undefined && status === String(call.status) && note.trim() === call.note.trim();
}
