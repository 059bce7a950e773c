import { useEffect, useState } from 'preact/hooks';

import { request, RequestError } from './request.js';

export interface Observation {
  readonly isRunning: boolean;
  readonly error: RequestError | undefined;
  readonly start: (duration: string) => void;
  readonly stop: () => void;
}

/** An observation lasts as long as its request. The page holds it, so that it continues in other views. */
export function useObservation(): Observation {
  const [duration, setDuration] = useState('');
  const [error, setError] = useState<RequestError>();
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    if (duration !== '') {
      setError(undefined);
      void request(`advise?for=${duration}`, signal)
        .then((response) => response.text())
        .catch((cause: unknown) => {
          if (!signal.aborted) setError(RequestError.of(cause));
        })
        .then(() => {
          if (!signal.aborted) setDuration('');
        });
    }
    return () => {
      controller.abort();
    };
  }, [duration]);
  const stop = (): void => {
    setDuration('');
  };
  return { isRunning: duration !== '', error, start: setDuration, stop };
}
