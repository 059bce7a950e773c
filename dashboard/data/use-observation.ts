import { useEffect, useState } from 'preact/hooks';

import { request, RequestError } from './request.js';

export interface Observation {
  readonly isRunning: boolean;
  /** Why the last observation gave no advice. */
  readonly error: string | undefined;
  /** An empty `route` observes all routes. */
  readonly start: (duration: string, route: string) => void;
  readonly stop: () => void;
}

const LOST = 'The observation was lost, because the gateway stopped or the connection broke. Start it again.';

/** An observation lasts as long as its request. The page holds it, so that it continues in other views. */
export function useObservation(): Observation {
  const [parameters, setParameters] = useState('');
  const [error, setError] = useState<string>();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    if (parameters !== '') {
      setError(undefined);
      void request(`advise?${parameters}`, signal)
        .then((response) => response.json())
        .catch((cause: unknown) => {
          if (!signal.aborted) setError(cause instanceof RequestError ? cause.message : LOST);
        })
        .then(() => {
          if (!signal.aborted) setParameters('');
        });
    }
    return () => {
      controller.abort();
    };
  }, [parameters]);
  const stop = (): void => {
    setParameters('');
  };
  const start = (duration: string, route: string): void => {
    setParameters(new URLSearchParams({ for: duration, route }).toString());
  };
  return { isRunning: parameters !== '', error, start, stop };
}
