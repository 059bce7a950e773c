import { constants, setPriority } from 'node:os';
import { sendSignal } from './pinned-process.js';
import { family } from './process-meter.js';

/** Long beside the time that it takes to fill the processor's caches, short beside the moods of a shared machine. */
const TURN_MS = 20;

/** Until the work is done only one of the processes runs at a time. The load of the others waits for its responses. */
export async function interleave<T>(pids: readonly number[], work: Promise<T>): Promise<T> {
  keepTurnsEven();
  const families = pids.map(family);
  let turn = 0;
  const next = (): void => {
    const running = families[turn++ % families.length] ?? [];
    for (const pid of families.flat()) if (!running.includes(pid)) sendSignal(pid, 'SIGSTOP');
    for (const pid of running) sendSignal(pid, 'SIGCONT');
  };
  next();
  const timer = setInterval(next, TURN_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    for (const pid of families.flat()) sendSignal(pid, 'SIGCONT');
  }
}

/** The contenders and the loads have the highest priority, and would delay the timer. */
function keepTurnsEven(): void {
  try {
    setPriority(constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Without root, they do not have it either.
  }
}
