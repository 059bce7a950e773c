import type { SystemCalls } from './system-calls.js';

/** A table of this size takes half a megabyte of kernel memory. */
const DESCRIPTORS = 65_536;

/**
 * Linux doubles a full descriptor table. If threads share the table, a thread that opens a descriptor
 * meanwhile sleeps for 5 to 25 ms, repeatedly during the first burst of connections. The table never shrinks,
 * so one high descriptor makes room permanently.
 */
export function growDescriptorTable(system: SystemCalls): void {
  const fd = system.createEpoll();
  if (fd < 0) return;
  let high = -1;
  // The call fails for a number above the descriptor limit of the process.
  for (let lowest = DESCRIPTORS / 2; high < 0 && lowest > fd; lowest >>= 1)
    high = system.duplicate(fd, lowest);
  if (high >= 0) system.close(high);
  system.close(fd);
}
