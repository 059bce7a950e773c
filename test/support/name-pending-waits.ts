/**
 * Adds the pending waits to mocha's timeout error. The timeout comes before the deadline of a wait if it is shorter, if
 * earlier steps were slow, or if the condition itself hangs.
 */
import { Runnable } from 'mocha';

import { takePendingWaits } from './until.js';

// Mocha has no public hook that runs before a timeout is reported. test/unit/config/waits.test.ts notices a rename.
const METHOD = '_timeoutError';
const createError = Reflect.get(Runnable.prototype, METHOD) as (this: Runnable, ms: number) => Error;

Reflect.set(Runnable.prototype, METHOD, function (this: Runnable, ms: number): Error {
  const error = createError.call(this, ms);
  const waits = takePendingWaits();
  if (waits.length > 0) error.message = `Timeout of ${ms}ms exceeded while waiting for ${waits.join('; ')}`;
  return error;
});

export const mochaHooks = {
  /** A wait that a test has abandoned says nothing about later tests. */
  afterEach(): void {
    takePendingWaits();
  },
};
