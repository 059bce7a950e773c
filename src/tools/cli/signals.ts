import type { EventEmitter } from 'node:events';
import { closeSync, openSync } from 'node:fs';

import { filter, fromEvent, type Observable } from 'rxjs';

import { standardOutputLost } from '../../shared/telemetry/standard-output.js';
import { leaveSignals } from './early-signals.js';

/** The signals that a running gateway handles. */
export interface Signals {
  /**
   * Resolves when it is time to drain: on SIGTERM or SIGINT, or when the terminal is closed or no longer
   * read.
   */
  readonly stop: Promise<void>;
  /** The same once more: to end at once. */
  readonly stopNow: AbortSignal;
  /** SIGHUP: to read the configuration file again. */
  readonly reload$: Observable<unknown>;
}

type SignalSource = Pick<EventEmitter, 'on' | 'addListener' | 'removeListener'>;

export function listenToSignals(source: SignalSource = process): Signals {
  const hadTerminal = hasTerminal();
  const isClosed = (): boolean => hadTerminal && !hasTerminal();
  const stopNow = new AbortController();
  const stop = new Promise<void>((resolve) => {
    let requested = false;
    const onStop = (): void => {
      if (requested) stopNow.abort();
      requested = true;
      resolve();
    };
    source.on('SIGTERM', onStop);
    source.on('SIGINT', onStop);
    leaveSignals();
    // `| head` has seen enough. Without a terminal it is the log that is in trouble, and clients keep being served.
    if (hadTerminal) standardOutputLost.addEventListener('abort', onStop);
    source.on('SIGHUP', () => {
      if (isClosed()) onStop();
    });
  });
  return {
    stop,
    stopNow: stopNow.signal,
    reload$: fromEvent(source, 'SIGHUP').pipe(filter(() => !isClosed())),
  };
}

/** The kernel sends SIGHUP as well when a terminal is closed, and takes it away from the process before. */
function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}
