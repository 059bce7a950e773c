import type { Exchange, ResponseSource } from '../../exchange/exchange.js';
import type { FieldList } from '../../exchange/message/fields.js';
import { PlainResponseHead } from '../../exchange/message/heads.js';
import { BodyChunk } from '../../exchange/body/body-chunk.js';
import { ChunksSource } from '../../exchange/body/chunks-source.js';
import type { Coding } from '../query/accepted-codings.js';
import { compress } from './compress.js';

/** Shorter answers fit into one packet as they are. */
const LEAST_COMPRESSED_BYTES = 1400;
/** Longer ones are sent in runs. */
const MOST_AT_ONCE_BYTES = 64 * 1024;

const chunk = new BodyChunk();

/** The body of a response in the form in which it is sent. */
export interface SentBody {
  readonly bytes: Buffer;
  /** What it is compressed with. */
  readonly coding: Coding | undefined;
}

interface SendingOptions {
  /** What the client takes. */
  readonly accepted: Coding | undefined;
  /** Wants the body in one chunk, to keep it. */
  readonly onBody?: ((body: SentBody) => void) | undefined;
}

/** Sends 200 with a body that lies in chunks, compressed where that is worth it. */
export function sendChunks(
  exchange: Exchange,
  fields: FieldList,
  chunks: readonly Buffer[],
  { accepted, onBody }: SendingOptions,
): void {
  let length = 0;
  for (const { length: bytes } of chunks) length += bytes;
  const coding = length >= LEAST_COMPRESSED_BYTES ? accepted : undefined;
  if (!coding && !onBody && length > MOST_AT_ONCE_BYTES) {
    fields.add('vary', 'accept-encoding');
    fields.set('content-length', String(length));
    new ChunksSource(exchange, chunks, length).begin(new PlainResponseHead(200, fields, length));
    return;
  }
  const send = (bytes: Buffer): void => {
    const body = { bytes, coding };
    onBody?.(body);
    sendBody(exchange, { status: 200, fields }, body);
  };
  const plain = Buffer.concat(chunks, length);
  if (coding) compress(plain, coding, send);
  else send(plain);
}

export function sendBody(
  exchange: Exchange,
  { status, fields }: { readonly status: number; readonly fields: FieldList },
  { bytes, coding }: SentBody,
): void {
  fields.add('vary', 'accept-encoding');
  if (coding) fields.set('content-encoding', coding);
  fields.set('content-length', String(bytes.length));
  const head = new PlainResponseHead(status, fields, bytes.length);
  exchange.respondHead(head, chunk.set(bytes, 0, bytes.length, true), NOTHING_MORE);
}

const NOTHING_MORE: ResponseSource = {
  resume(): void {
    // The whole answer was one piece.
  },
  cancel(): void {
    // Nothing is held for it.
  },
};
