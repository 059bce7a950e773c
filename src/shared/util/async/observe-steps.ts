import { Observable } from 'rxjs';

import type { Steps } from './steps.js';

/**
 * Emits the result of the steps, and yields to the event loop between them. The first step runs during
 * subscription, and none after unsubscription.
 */
export function observeSteps<T>(steps: Steps<T>): Observable<T> {
  return new Observable((subscriber) => {
    let next: NodeJS.Immediate | undefined;
    const advance = (): void => {
      try {
        const step = steps.next();
        if (step.done !== true) next = setImmediate(advance);
        else {
          subscriber.next(step.value);
          subscriber.complete();
        }
      } catch (error) {
        subscriber.error(error);
      }
    };
    advance();
    return () => {
      clearImmediate(next);
    };
  });
}
