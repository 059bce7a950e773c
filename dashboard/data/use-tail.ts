import { useEffect, useState } from 'preact/hooks';

import type { ReplicaHistory } from '../../src/operations/management/api/history.js';
import { tailLines } from '../../src/operations/management/api/tail.js';
import { request, RequestError, requestJson } from './request.js';
import { TailLog, type TailRow } from './tail-log.js';

interface Tail {
  /** Newest first. */
  readonly rows: readonly TailRow[];
  /** What is missing from the time before the stream. */
  readonly notes: readonly string[];
  readonly isConnected: boolean;
  readonly error?: RequestError | undefined;
}

const RENDER_MS = 250;
const RECONNECT_MS = 2_000;
/** The gateway sends an empty line every 15 s. */
const SILENCE_MS = 40_000;
/** It outlives the view, so that the rows are still there after a link and Back. */
const log = new TailLog();

/** Streams while the view is open, also in a hidden tab. */
export function useTail(parameters: string): Tail {
  const [tail, setTail] = useState<Tail>({ rows: log.rows, notes: [], isConnected: false });
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let connection: Omit<Tail, 'rows' | 'notes'> = { isConnected: false };
    let retry: number | undefined;
    const read = async (): Promise<void> => {
      const silence = new AbortController();
      const { body } = await request(`tail?${parameters}`, AbortSignal.any([signal, silence.signal]));
      connection = { isConnected: true };
      log.connected(parameters);
      // The stream is open first, so that no request falls between the two.
      void readHistory(parameters, signal);
      for await (const line of tailLines(chunksOf(body, silence))) log.add(line);
    };
    const connect = async (): Promise<void> => {
      const error = await read().then(
        () => undefined,
        (cause: unknown) => RequestError.of(cause),
      );
      if (signal.aborted) return;
      connection = { isConnected: false, error };
      if (error?.isTemporary !== false) retry = setTimeout(() => void connect(), RECONNECT_MS);
    };
    const timer = setInterval(() => {
      if (!document.hidden) setTail({ ...connection, rows: log.rows, notes: log.notes });
    }, RENDER_MS);
    void connect();
    return () => {
      controller.abort();
      clearInterval(timer);
      clearTimeout(retry);
    };
  }, [parameters]);
  return tail;
}

async function readHistory(parameters: string, signal: AbortSignal): Promise<void> {
  const histories = await requestJson<readonly ReplicaHistory[]>(`history?${parameters}`, signal).catch(
    (cause: unknown) => RequestError.of(cause).message,
  );
  if (!signal.aborted) log.setHistory(histories);
}

/** Safari cannot iterate over a stream. `silence` is aborted if nothing arrives for too long. */
async function* chunksOf(
  body: ReadableStream<Uint8Array> | null,
  silence: AbortController,
): AsyncGenerator<Uint8Array> {
  const reader = body?.getReader();
  for (;;) {
    const timer = setTimeout(() => {
      silence.abort();
    }, SILENCE_MS);
    const next = await reader?.read().finally(() => {
      clearTimeout(timer);
    });
    if (!next || next.done) return;
    yield next.value;
  }
}
