import { reportCause } from '../../../shared/causes/report-cause.js';
import type { TimerWheel, WheelEntry } from './timer-wheel.js';

/** The timer of a connection that can be closed early without losing a request that is in progress. */
export interface Evictable extends WheelEntry {
  /** How long the timer must have been running before the connection may be closed; `Infinity` while it is busy. */
  readonly evictableAfterMs: number;
  evict(): void;
}

/** A client that has just been served is likely to send its next request at once. */
export const IDLE_GRACE_MS = 250;
/** A handshake or a request head takes a distant client this long at most, unless the client is stalling. */
export const OPENING_GRACE_MS = 2_000;

/** Whether the kernel has moved data of a connection lately. It costs a system call. */
export function isMoving(
  connection: { progress?(): { readonly quietMs: number } | undefined } | undefined,
): boolean {
  return (connection?.progress?.()?.quietMs ?? Infinity) < OPENING_GRACE_MS;
}

/**
 * Closes up to `count` idle connections, longest idle first, and returns how many it closed. Every idle connection waits
 * for a timeout, so the wheel already lists them all and nothing is tracked per request.
 */
export function evictIdle(wheel: TimerWheel, count: number): number {
  const idle: Evictable[] = [];
  for (const timer of wheel.armed()) {
    if (isEvictable(timer) && wheel.ageMs(timer) >= timer.evictableAfterMs) idle.push(timer);
  }
  const evicted = idle.sort((a, b) => a.armedTick - b.armedTick).slice(0, count);
  for (const connection of evicted) {
    reportCause('open-files-idle');
    connection.evict();
    wheel.disarm(connection);
  }
  return evicted.length;
}

function isEvictable(timer: WheelEntry): timer is Evictable {
  return 'evict' in timer;
}
