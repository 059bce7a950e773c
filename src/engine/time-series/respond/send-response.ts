import { constants, gzip, gzipSync, zstdCompress, zstdCompressSync } from 'node:zlib';

import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { ChunksSource, RUN_BYTES } from '../../pipeline/exchange/body/chunks-source.js';
import type { ResponseSource } from '../../pipeline/exchange/exchange.js';
import type { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../pipeline/exchange/message/heads.js';
import { PENDING } from '../../transport/transport.js';
import type { Coding } from '../query/accepted-codings.js';
import type { ClientQuery } from '../query/client-query.js';
import { MIN_PINNED_BYTES, pinBuffers } from '../store/pinned-buffers.js';
import { zlibOutput } from '../zlib-output.js';

/** A shorter response fits into one packet as it is. */
const MIN_COMPRESSED_BYTES = 1400;
/** A longer response is sent in several writes, and counts towards the memory budget. */
const MAX_AT_ONCE_BYTES = 64 * 1024;
/** The JavaScript object of a chunk. */
const BYTES_PER_CHUNK = 100;

const chunk = new BodyChunk();

type Recipient = Pick<ClientQuery, 'exchange' | 'plan'>;

/** The body of a response in the form in which it is sent. */
export interface SentBody {
  readonly bytes: Buffer;
  readonly coding: Coding | undefined;
}

interface SentHead {
  readonly status: number;
  readonly fields: FieldList;
}

interface SendingOptions {
  /** The coding that the client prefers. */
  readonly accepted: Coding | undefined;
  /** Receives the body in one buffer, so that it can be cached. */
  readonly onBody?: ((body: SentBody) => void) | undefined;
}

/**
 * Sends 200 with a body in chunks, compressed if that is worthwhile and the memory budget allows. Returns false, and
 * sends nothing, if the budget does not even cover the chunks.
 */
export function sendChunks(
  recipient: Recipient,
  fields: FieldList,
  chunks: readonly Buffer[],
  { accepted, onBody }: SendingOptions,
): boolean {
  let length = 0;
  for (const { length: bytes } of chunks) length += bytes;
  const coding = length >= MIN_COMPRESSED_BYTES ? accepted : undefined;
  const lease = new MemoryLease('time-series', recipient.plan.namespace);
  if (length > MAX_AT_ONCE_BYTES && !((coding ?? onBody) && lease.grow(length)))
    return sendInRuns(recipient, fields, chunks, length);
  const send = (bytes: Buffer): void => {
    const body = { bytes, coding };
    onBody?.(body);
    lease.shrink(Math.max(0, length - bytes.length));
    respond(recipient, { status: 200, fields }, body, () => {
      lease.release();
    });
  };
  const plain = Buffer.concat(chunks, length);
  if (coding) compress(plain, coding, send);
  else send(plain);
  return true;
}

/** Sends a body that other requests may share. Returns false, and sends nothing, if the memory budget is used up. */
export function sendBody(recipient: Recipient, head: SentHead, body: SentBody): boolean {
  const { bytes } = body;
  const release = bytes.length < MIN_PINNED_BYTES ? nothing : pinBuffers([bytes], recipient.plan.namespace);
  if (release) respond(recipient, head, body, release);
  return release !== undefined;
}

function sendInRuns(
  { exchange, plan }: Recipient,
  fields: FieldList,
  chunks: readonly Buffer[],
  length: number,
): boolean {
  const release = pinBuffers(chunks, plan.namespace, RUN_BYTES + BYTES_PER_CHUNK * chunks.length);
  if (!release) return false;
  fields.add('vary', 'accept-encoding');
  fields.set('content-length', String(length));
  new ChunksSource(exchange, chunks, length, release).begin(new PlainResponseHead(200, fields, length));
  return true;
}

function respond(
  { exchange }: Recipient,
  { status, fields }: SentHead,
  { bytes, coding }: SentBody,
  release: () => void,
): void {
  fields.add('vary', 'accept-encoding');
  if (coding) fields.set('content-encoding', coding);
  fields.set('content-length', String(bytes.length));
  const head = new PlainResponseHead(status, fields, bytes.length);
  const source: ResponseSource = { resume: release, cancel: release };
  if (exchange.respondHead(head, chunk.set(bytes, 0, bytes.length, true), source) !== PENDING) release();
}

function nothing(): void {
  // A small body is not counted.
}

/** Smaller bodies are compressed synchronously, because using another thread would cost more than the work itself. */
const SMALL_BYTES = 128 * 1024;
// Points are compressed nearly as well by the fastest levels.
const GZIP = { level: 1 } as const;
const ZSTD = { params: { [constants.ZSTD_c_compressionLevel]: 1 } } as const;

/** Calls back, at once for a small body. */
function compress(body: Buffer, coding: Coding, done: (compressed: Buffer) => void): void {
  if (body.length < SMALL_BYTES) {
    done(coding === 'gzip' ? zlibOutput(gzipSync, body, GZIP) : zlibOutput(zstdCompressSync, body, ZSTD));
    return;
  }
  const receive = (error: Error | null, compressed: Buffer): void => {
    // If the other thread has no memory for the work, it is done in this thread.
    done(error ? gzipSync(body, GZIP) : compressed);
  };
  if (coding === 'gzip') gzip(body, GZIP, receive);
  else zstdCompress(body, ZSTD, receive);
}
