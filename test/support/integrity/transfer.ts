/** The contents of messages, and how every peer of the integrity test sends and receives them. */
import { createHash } from 'node:crypto';
import type { Readable, Writable } from 'node:stream';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import type { Pause, Transfer } from './plan.js';

export const SEARCH_TEXT = '<search>';
export const REPLACEMENT = '<its replacement>';

export type Headers = Readonly<Record<string, string | string[] | number | undefined>>;

/** Text that is unique to its name and states its own offsets, so that a wrong byte shows where it came from. */
export function contentOf(name: string, size: number): Buffer {
  const outputLength = Math.min(size + 1, 30_011);
  const content = Buffer.alloc(size, createHash('shake128', { outputLength }).update(name).digest('base64'));
  for (let at = 0; at < size; at += 1021) content.write(`(${name}+${at})${SEARCH_TEXT}`, at, 'latin1');
  // `sub_filter` has to hold back the beginning of a match until the body ends.
  if (size > 100 && size % 2 === 1) content.write(SEARCH_TEXT.slice(0, 4), size - 4, 'latin1');
  return content;
}

/** Header or trailer fields with values of `bytes` in total. */
export function fieldsOf(name: string, bytes: number): Record<string, string> {
  const text = contentOf(name, bytes).toString('latin1');
  const fields: Record<string, string> = {};
  for (let at = 0; at < bytes; at += 6000)
    fields[`x-${name.split('.')[1]}-${at}`] = text.slice(at, at + 6000);
  return fields;
}

/** What one receiver has seen of one message. */
export class Receipt {
  /** `complete` means that an application would take the message for complete. */
  state: 'open' | 'complete' | 'failed' = 'open';
  reason = '';
  status = 0;
  headers: Headers = {};
  trailers: Headers = {};
  length = 0;
  readonly #parts: Buffer[] = [];

  get body(): Buffer {
    return Buffer.concat(this.#parts);
  }

  add(part: Buffer): void {
    this.#parts.push(part);
    this.length += part.length;
  }

  settle(state: 'complete' | 'failed', reason: unknown = ''): void {
    if (this.state !== 'open') return;
    this.state = state;
    this.reason = String(reason);
  }
}

/** The pauses provoke backpressure. No verdict depends on their length. */
class Pauses {
  readonly #offsets: number[];
  readonly #ms: number;

  constructor(pause: Pause, size: number) {
    const often = Array.from({ length: 24 }, (_, index) => Math.floor((size * index) / 24));
    this.#offsets = {
      never: [],
      first: [0],
      long: [0],
      halfway: [size >> 1],
      last: [Math.max(size - 100, 0)],
      often,
    }[pause];
    this.#ms = pause === 'long' ? 600 : pause === 'often' ? 5 : 100;
  }

  get next(): number {
    return this.#offsets[0] ?? Infinity;
  }

  async reach(offset: number, scale = 1): Promise<void> {
    while (this.next <= offset) {
      this.#offsets.shift();
      await sleep(this.#ms * scale);
    }
  }
}

/** Resolves to false if the stream is closed. */
export async function write(stream: Writable, bytes: Buffer | string): Promise<boolean> {
  if (stream.destroyed || stream.writableEnded) return false;
  if (stream.write(bytes)) await nextTurn();
  else
    await new Promise<void>((resolve) => {
      const done = (): void => {
        stream.off('drain', done).off('close', done);
        resolve();
      };
      stream.on('drain', done).on('close', done);
    });
  return !stream.destroyed;
}

/** Sends bytes in the writes and with the pauses of a transfer. Resolves to false if `put` did. */
export async function send(
  bytes: Buffer,
  transfer: Transfer,
  put: (part: Buffer) => Promise<boolean>,
): Promise<boolean> {
  const pauses = new Pauses(transfer.senderPause, bytes.length);
  const step = Math.max(transfer.writeBytes, Math.ceil(bytes.length / 200));
  for (let at = 0; at < bytes.length;) {
    await pauses.reach(at, 0.5);
    const end = Math.min(bytes.length, at + step, pauses.next);
    if (!(await put(bytes.subarray(at, end)))) return false;
    at = end;
  }
  return true;
}

/** The number of bytes after which a transfer is aborted. At least one byte is missing. */
export function abortOffset({ size, abortAt }: Transfer): number {
  return Math.floor(size * abortAt);
}

/** The chunks of a stream. Node's own iterator fails on an HTTP/2 stream that has closed with unread data. */
export async function* chunksOf(stream: Readable): AsyncGenerator<Buffer> {
  let wake = ignore;
  for (const event of ['readable', 'end', 'close'])
    stream.on(event, () => {
      wake();
    });
  while (!stream.readableEnded) {
    if (stream.destroyed) throw stream.errored ?? new Error('closed');
    const part = stream.read() as Buffer | null;
    if (part) yield part;
    else await new Promise<void>((resolve) => (wake = resolve));
  }
}

/** Reads a body with the pauses of a transfer. `source` throws if the message fails. `abort` is called part way. */
export async function receive(
  source: AsyncIterable<Buffer>,
  transfer: Transfer,
  receipt: Receipt,
  abort?: () => void,
): Promise<void> {
  const pauses = new Pauses(transfer.readerPause, transfer.size);
  try {
    await pauses.reach(0);
    for await (const part of source) {
      receipt.add(part);
      if (abort && receipt.length >= abortOffset(transfer)) {
        receipt.settle('failed', 'aborted by the receiver');
        abort();
        return;
      }
      await pauses.reach(receipt.length);
    }
    receipt.settle('complete');
  } catch (error) {
    receipt.settle('failed', error);
  }
}

export function ignore(): void {
  // A receipt records the failure.
}
