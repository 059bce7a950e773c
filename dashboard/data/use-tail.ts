import { useEffect, useState } from 'preact/hooks';

import type { TailEntry } from '../../src/shared/ir/tail.js';
import { tailLines } from '../../src/operations/management/api/tail.js';
import { request, RequestError } from './request.js';

export interface TailRow extends TailEntry {
  readonly replica: string;
  readonly sequence: number;
}

interface Tail {
  /** Newest first. */
  readonly rows: readonly TailRow[];
  readonly dropped: number;
  readonly error?: RequestError | undefined;
}

const MAX_ROWS = 200;
const RENDER_MS = 250;
const RECONNECT_MS = 2_000;
let sequence = 0;

/** Streams while `isActive`. A hidden tab disconnects, so that the gateway does no work for it. */
export function useTail(parameters: string, isActive: boolean): Tail {
  const [tail, setTail] = useState<Tail>({ rows: [], dropped: 0 });
  const [connection, setConnection] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const reconnect = (): void => {
      if (!signal.aborted) setConnection(connection + 1);
    };
    document.addEventListener('visibilitychange', reconnect, { signal });
    let latest: Tail = { ...tail, error: undefined };
    const timer = setInterval(() => {
      setTail(latest);
    }, RENDER_MS);
    const read = async (): Promise<void> => {
      const { body } = await request(`tail?${parameters}`, signal);
      for await (const line of tailLines(chunksOf(body))) {
        if ('dropped' in line) latest = { ...latest, dropped: latest.dropped + line.dropped };
        else if ('status' in line)
          latest = { ...latest, rows: withRow(latest.rows, { ...line, sequence: sequence++ }) };
      }
      setTimeout(reconnect, RECONNECT_MS);
    };
    if (isActive && !document.hidden) {
      read().catch((cause: unknown) => {
        const error = RequestError.of(cause);
        latest = { ...latest, error };
        if (error.status === 0 || error.status >= 429) setTimeout(reconnect, RECONNECT_MS);
      });
    }
    return () => {
      controller.abort();
      clearInterval(timer);
    };
  }, [parameters, isActive, connection]);
  return tail;
}

/** Workers and replicas report in batches, so rows do not arrive in the order of their times. */
function withRow(rows: readonly TailRow[], row: TailRow): readonly TailRow[] {
  return [row, ...rows].sort((a, b) => b.atMs - a.atMs).slice(0, MAX_ROWS);
}

/** Safari cannot iterate over a stream. */
async function* chunksOf(body: ReadableStream<Uint8Array> | null): AsyncGenerator<Uint8Array> {
  const reader = body?.getReader();
  for (let next = await reader?.read(); next && !next.done; next = await reader?.read()) yield next.value;
}
