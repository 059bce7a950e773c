import type { Logger } from '../../../shared/telemetry/logger.js';

export const WATCHDOG_TICK_MS = 500;
const LOG_AFTER_MS = 1_000;
const REPLACE_AFTER_MS = 10_000;
/** A thread that is blocked in native code cannot be terminated. */
const EXIT_WITHIN_MS = 10_000;
/** After this many replacements in a row, replacing the worker evidently does not help. */
const MAX_REPLACEMENTS = 3;
const MAX_TIMEOUT_FACTOR = 16;
/**
 * A worker that runs for this long counts as alive again. After the second period, the failures of its
 * predecessors are cleared.
 */
const ALIVE_AFTER_MS = 10_000;
const STABLE_AFTER_MS = 60_000;

export interface WatchedWorker {
  /** Changes while the worker's event loop runs. 0 until the worker has started. */
  readonly heartbeat: number;
  /** Counts time against the open calls. Returns the name of an overdue call without which the worker cannot serve. */
  advanceCalls(ms: number): string | undefined;
  terminate(): Promise<void>;
}

interface Watch {
  readonly thread: number;
  worker: WatchedWorker | undefined;
  heartbeat: number;
  blockedMs: number;
  runningMs: number;
  /** The time since the worker's termination was requested. */
  terminatingMs: number | undefined;
  replacements: number;
}

/**
 * Logs blocked worker threads, terminates those that stay blocked, and reports when that does not help.
 *
 * Time is counted in ticks of the main thread, not read from a clock: a paused VM or a frozen container stops both
 * threads, and the whole pause counts as one tick. Each replacement doubles the time that the next worker gets, so a
 * container that is only short of CPU does not restart its workers in a loop.
 */
export class Watchdog {
  readonly #logger: Logger;
  readonly #watches = new Map<number, Watch>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Why the process should be restarted; undefined while it is alive. */
  get problem(): string | undefined {
    for (const { thread, terminatingMs = 0, replacements, runningMs } of this.#watches.values()) {
      if (terminatingMs >= EXIT_WITHIN_MS) return `worker ${thread} is blocked and cannot be terminated`;
      if (replacements >= MAX_REPLACEMENTS && runningMs < ALIVE_AFTER_MS)
        return `worker ${thread} was blocked and replaced ${replacements} times in a row`;
    }
    return undefined;
  }

  /** The worker that runs as `thread` from now on; undefined when it has exited. */
  watch(thread: number, worker: WatchedWorker | undefined): void {
    const replacements = this.#watches.get(thread)?.replacements ?? 0;
    const times = { blockedMs: 0, runningMs: 0, terminatingMs: undefined };
    this.#watches.set(thread, { thread, worker, heartbeat: 0, replacements, ...times });
  }

  /** To be called every {@link WATCHDOG_TICK_MS}. */
  tick(): void {
    for (const watch of this.#watches.values()) if (watch.worker) this.#check(watch, watch.worker);
  }

  #check(watch: Watch, worker: WatchedWorker): void {
    const factor = Math.min(2 ** watch.replacements, MAX_TIMEOUT_FACTOR);
    const overdue = worker.advanceCalls(WATCHDOG_TICK_MS / factor);
    if (watch.terminatingMs !== undefined) {
      this.#awaitExit(watch, watch.terminatingMs + WATCHDOG_TICK_MS);
      return;
    }
    const { heartbeat } = worker;
    if (heartbeat !== watch.heartbeat) this.#recordRunning(watch, heartbeat);
    else if (heartbeat !== 0) this.#recordBlocked(watch);
    if (overdue !== undefined) this.#replace(watch, `no response to the message "${overdue}"`);
    else if (watch.blockedMs >= REPLACE_AFTER_MS * factor)
      this.#replace(watch, `event loop blocked for ${watch.blockedMs / 1000} s`);
  }

  #recordRunning(watch: Watch, heartbeat: number): void {
    const { thread, blockedMs } = watch;
    if (blockedMs >= LOG_AFTER_MS)
      this.#logger.info(
        { worker: thread, blockedSeconds: blockedMs / 1000 },
        'worker thread is running again',
      );
    watch.heartbeat = heartbeat;
    watch.blockedMs = 0;
    watch.runningMs += WATCHDOG_TICK_MS;
    if (watch.runningMs >= STABLE_AFTER_MS) watch.replacements = 0;
  }

  #recordBlocked(watch: Watch): void {
    watch.blockedMs += WATCHDOG_TICK_MS;
    if (watch.blockedMs === LOG_AFTER_MS)
      this.#logger.warn({ worker: watch.thread }, 'worker thread is blocked');
  }

  #replace(watch: Watch, reason: string): void {
    this.#logger.error({ worker: watch.thread, reason }, 'worker thread does not respond, replacing it');
    watch.terminatingMs = 0;
    watch.runningMs = 0;
    watch.replacements++;
    void watch.worker?.terminate();
  }

  #awaitExit(watch: Watch, terminatingMs: number): void {
    watch.terminatingMs = terminatingMs;
    if (terminatingMs === EXIT_WITHIN_MS)
      this.#logger.error(
        { worker: watch.thread },
        'worker thread cannot be terminated, the liveness probe fails',
      );
  }
}
