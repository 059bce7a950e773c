import { PassThrough, pipeline, type Writable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { createGzip } from 'node:zlib';

const CHUNK_LENGTH = 256 * 1024;

/** Streams the texts of a scrape. A scraper that disconnects ends only its own scrape. zlib compresses in the thread pool. */
export function writeScrape(
  parts: readonly Iterable<string>[],
  isCompressed: boolean,
  output: Writable,
): void {
  const encoder = isCompressed ? createGzip({ level: 1 }) : new PassThrough();
  pipeline(chunksOf(parts), encoder, output, () => undefined);
}

/** Yields to the event loop between chunks, so that a large scrape does not stall the control plane. */
async function* chunksOf(parts: readonly Iterable<string>[]): AsyncGenerator<string> {
  let chunk = '';
  for (const part of parts) {
    for (const text of part) {
      chunk += text;
      if (chunk.length < CHUNK_LENGTH) continue;
      yield chunk;
      chunk = '';
      await setImmediate();
    }
  }
  yield chunk;
}
