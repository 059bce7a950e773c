/** The CPU time that this thread has used. Unlike a clock, it stands still while the container is throttled. */
export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
