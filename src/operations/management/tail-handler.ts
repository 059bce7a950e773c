import type { Writable } from 'node:stream';

import type { TailEntry, TailFilter } from '../../shared/ir/tail.js';
import type { TailLine } from './api/tail.js';
import type { Handler, Reply } from './management-server.js';
import { parseTailFilter, type TailFilterContext } from './parse-tail-filter.js';

export type TailListener = (entries: readonly TailEntry[], dropped: number) => void;

export interface TailSource extends TailFilterContext {
  readonly isFull: boolean;
  /** Returns the function that closes the stream. */
  open(filter: TailFilter, listener: TailListener): () => void;
}

/** Keeps proxies from closing a quiet stream, and reveals a reader that is gone. */
const HEARTBEAT_MS = 15_000;

/** `GET /trickster/tail?host=…&status=…`: finished requests as newline-delimited JSON, until the caller disconnects. */
export function tailHandler(source: TailSource, replica: string, isStandalone = false): Handler {
  return ({ searchParams }) => {
    const filter = parseTailFilter(searchParams, source);
    if ('problem' in filter) return { status: 400, body: `${filter.problem}\n` };
    if (source.isFull)
      return {
        status: 429,
        body: 'Too many tail streams are open on this replica. Close one and try again.\n',
      };
    const origin = { replica, ...(isStandalone && { isStandalone }) };
    return tailReply((write) =>
      source.open(filter, (entries, dropped) => {
        write([...entries, ...(dropped > 0 ? [{ dropped }] : [])].map((line) => ({ ...line, ...origin })));
      }),
    );
  };
}

/** `open` starts the stream and returns the function that closes it. */
export function tailReply(
  open: (write: (lines: readonly TailLine[]) => void, end: () => void) => () => void,
): Reply {
  const stream = (output: Writable): void => {
    let skipped = 0;
    const close = open(
      (lines) => {
        // Nothing is queued for a slow reader. It learns later how much it missed.
        if (output.writableNeedDrain) {
          skipped += lines.reduce((sum, line) => sum + ('dropped' in line ? line.dropped : 1), 0);
          return;
        }
        const missed = skipped > 0 ? [{ dropped: skipped, replica: lines[0]?.replica ?? '' }] : [];
        skipped = 0;
        output.write([...missed, ...lines].map((line) => `${JSON.stringify(line)}\n`).join(''));
      },
      () => output.end(),
    );
    const heartbeat = setInterval(() => output.write('\n'), HEARTBEAT_MS);
    output.once('close', () => {
      clearInterval(heartbeat);
      close();
    });
  };
  return { status: 200, contentType: 'application/x-ndjson', body: '\n', stream };
}
