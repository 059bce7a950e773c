import { readdirSync, readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/** Linux gives a priority to each thread, and lists them here. */
const THREADS = '/proc/self/task';
/** What Node calls the threads that compile and collect garbage for all others. */
const V8_HELPER = 'node-V8Worker';
/** Beside a busy worker, such a thread still gets a quarter of the core. */
const NICE_STEP = 5;

/**
 * Lowers the priority of the main thread and V8's helper threads, so that requests take precedence over
 * configuration changes when CPU is scarce. A thread inherits the priority of its creator and cannot raise
 * it, so call this after the workers have started.
 */
export function lowerControlPriority(): void {
  try {
    const priority = Math.min(getPriority() + NICE_STEP, constants.priority.PRIORITY_LOW);
    for (const thread of readdirSync(THREADS).map(Number))
      if (thread === process.pid || nameOf(thread) === V8_HELPER) setPriority(thread, priority);
  } catch {
    // Another system, or a sandbox that forbids it: all threads stay equal.
  }
}

/** Empty for one that has ended meanwhile. */
function nameOf(thread: number): string {
  try {
    return readFileSync(`${THREADS}/${String(thread)}/comm`, 'utf8').trim();
  } catch {
    return '';
  }
}
