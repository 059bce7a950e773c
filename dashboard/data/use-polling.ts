import { useContext, useEffect, useState } from 'preact/hooks';

import { Generation, type LoadState, useReportedState } from './freshness.js';
import { RequestError, requestJson } from './request.js';

export interface Polled<T> extends LoadState {
  /** The last good result. It stays during an outage, but not when the gateway refuses the request. */
  readonly data?: T | undefined;
  readonly error?: RequestError | undefined;
}

const RETRY_MS = 2_000;
/** A result is overdue after this time, or after one more period if that is longer. */
const PATIENCE_MS = 2_000;
const STARTING = { freshness: 'starting' } as const;

/**
 * Loads now, and `everyMs` after each result. A new `key` discards the result and loads again. A new `version` loads
 * again and keeps the result meanwhile. A hidden tab sends no requests.
 */
export function usePolling<T>(
  load: (signal: AbortSignal, previous: T | undefined) => Promise<T>,
  key: string,
  everyMs?: number,
  version = '',
): Polled<T> {
  const generation = useContext(Generation);
  const [stored, store] = useState<{ readonly key: string; readonly state: Polled<T> }>();
  const state: Polled<T> = stored?.key === key ? stored.state : STARTING;
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let latest = state;
    let next: number | undefined;
    let deadline: number | undefined;
    const update = (changed: Polled<T>): void => {
      latest = changed;
      store({ key, state: changed });
    };
    const expectResult = (dueInMs: number): void => {
      const markStale = (): void => {
        if (latest.freshness === 'current' && latest.data !== undefined)
          update({ ...latest, freshness: 'stale' });
      };
      deadline = setTimeout(markStale, dueInMs + Math.max(PATIENCE_MS, everyMs ?? 0));
    };
    const poll = async (): Promise<void> => {
      const result = await load(signal, latest.data).then(
        (data): Polled<T> => ({ data, freshness: 'current', atMs: Date.now() }),
        (error: unknown) => afterFailure(latest, RequestError.of(error)),
      );
      if (signal.aborted) return;
      clearTimeout(deadline);
      update(result);
      const delay = result.error?.isTemporary ? RETRY_MS : everyMs;
      if (delay === undefined) return;
      next = setTimeout(pollWhenVisible, delay);
      expectResult(delay);
    };
    const pollWhenVisible = (): void => {
      if (document.hidden)
        document.addEventListener('visibilitychange', pollWhenVisible, { once: true, signal });
      else void poll();
    };
    expectResult(0);
    pollWhenVisible();
    return () => {
      controller.abort();
      clearTimeout(next);
      clearTimeout(deadline);
    };
  }, [key, everyMs, version, generation]);
  useReportedState(state);
  return state;
}

function afterFailure<T>(previous: Polled<T>, error: RequestError): Polled<T> {
  if (!error.isTemporary) return { error, freshness: 'current' };
  if (error.status === 0) return { ...previous, error, freshness: 'unreachable' };
  return { ...previous, error, freshness: previous.data === undefined ? 'starting' : 'stale' };
}

export function useJson<T>(path: string, everyMs?: number, version = ''): Polled<T> {
  return usePolling((signal) => requestJson<T>(path, signal), path, everyMs, version);
}
