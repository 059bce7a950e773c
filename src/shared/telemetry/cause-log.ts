import { CAUSES, type CauseId } from '../causes/causes.js';
import type { CausePeer } from '../causes/report-cause.js';
import { defined } from '../util/collections/collections.js';
import type { Logger } from './logger.js';

const INTERVAL_MS = 10_000;
const MAX_DETAIL_LENGTH = 200;

/** Logs each cause at most once in ten seconds. A line says how many were left out since the previous one. */
export class CauseLog {
  readonly #logger: Logger;
  readonly #recent = new Map<CauseId, { readonly loggedAt: number; suppressed: number }>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  write(cause: CauseId, peer: CausePeer | undefined, detail: string, now = performance.now()): void {
    const recent = this.#recent.get(cause);
    if (recent && now - recent.loggedAt < INTERVAL_MS) {
      recent.suppressed += 1;
      return;
    }
    this.#recent.set(cause, { loggedAt: now, suppressed: 0 });
    const { text } = CAUSES[cause];
    const fields = {
      cause,
      ...defined({ listener: peer?.listener, peer: peer?.remoteAddress }),
      ...(detail !== '' && detail !== text && { problem: detail.slice(0, MAX_DETAIL_LENGTH) }),
      ...(recent && recent.suppressed > 0 && { suppressed: recent.suppressed }),
    };
    this.#logger[levelOf(cause)](fields, text);
  }
}

function levelOf(cause: CauseId): 'debug' | 'info' | 'warn' {
  const { isAbuse, isRoutine, isWarning } = CAUSES[cause];
  if (isRoutine) return 'debug';
  return isAbuse || isWarning ? 'warn' : 'info';
}
