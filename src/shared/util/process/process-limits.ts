import { readFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';

/** The resources that the machine or container allows the process. */
export interface ProcessLimits {
  /** The number of whole cores that the process can use, at least 1. */
  readonly cores: number;
  readonly memoryBytes: number;
}

let assumed: ProcessLimits | undefined;

/** Runs synchronous work as if this process had the limits of another, so that it derives that one's defaults. */
export function assumingLimits<T>(limits: ProcessLimits | undefined, work: () => T): T {
  assumed = limits;
  try {
    return work();
  } finally {
    assumed = undefined;
  }
}

export function processLimits(constrainedBytes = process.constrainedMemory()): ProcessLimits {
  if (assumed) return assumed;
  return {
    cores: Math.max(1, Math.min(availableParallelism(), quotaOf('/sys/fs/cgroup/cpu'))),
    // Without a limit Node returns a huge number, or 0 on macOS, on Windows and where the cgroup cannot be read.
    memoryBytes: Math.min(constrainedBytes || Infinity, totalmem()),
  };
}

/**
 * Reads the CPU quota of cgroup v1, which Node does not detect. Node does detect that of v2, and the memory limit of
 * both.
 */
export function quotaOf(directory: string): number {
  try {
    const [quota = 0, period = 0] = ['quota', 'period'].map((name) =>
      Number(readFileSync(`${directory}/cpu.cfs_${name}_us`, 'utf8')),
    );
    return quota > 0 && period > 0 ? Math.floor(quota / period) : Infinity;
  } catch {
    return Infinity;
  }
}

/** `RLIMIT_NOFILE`, which Node raises to the hard limit at its start. `Infinity` where it is unknown, as outside Linux. */
export function descriptorLimit(file = '/proc/self/limits'): number {
  try {
    const [, limit] = /^Max open files +(\d+)/m.exec(readFileSync(file, 'utf8')) ?? [];
    return limit === undefined ? Infinity : Number(limit);
  } catch {
    return Infinity;
  }
}
