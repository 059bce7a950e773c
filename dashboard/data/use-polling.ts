import { useEffect, useState } from 'preact/hooks';

import { RequestError, requestJson } from './request.js';

export interface Polled<T> {
  /** The last good result. It stays while `error` is set. */
  readonly data?: T | undefined;
  readonly error?: RequestError;
}

const RETRY_MS = 2_000;

/** Loads now, when `key` changes, and `everyMs` after each result. A hidden tab sends no requests. */
export function usePolling<T>(
  load: (signal: AbortSignal, previous: T | undefined) => Promise<T>,
  key: string,
  everyMs?: number,
): Polled<T> {
  const [state, setState] = useState<Polled<T>>({});
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let data = state.data;
    let timer: number | undefined;
    const poll = async (): Promise<void> => {
      const result: Polled<T> = await load(signal, data).then(
        (loaded) => ({ data: loaded }),
        (error: unknown) => ({ data, error: RequestError.of(error) }),
      );
      if (signal.aborted) return;
      data = result.data;
      setState(result);
      const isTemporary = result.error?.status === 0 || result.error?.status === 503;
      const delay = isTemporary ? RETRY_MS : everyMs;
      if (delay !== undefined) timer = setTimeout(pollWhenVisible, delay);
    };
    const pollWhenVisible = (): void => {
      if (document.hidden)
        document.addEventListener('visibilitychange', pollWhenVisible, { once: true, signal });
      else void poll();
    };
    pollWhenVisible();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [key]);
  return state;
}

export function useJson<T>(path: string, everyMs?: number, version = ''): Polled<T> {
  return usePolling((signal) => requestJson<T>(path, signal), `${version} ${path}`, everyMs);
}
