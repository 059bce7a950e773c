/** Whether `SO_REUSEPORT` spreads connections over sockets. Node refuses `reusePort` elsewhere, as on macOS and Windows. */
export function hasReusePort(platform: NodeJS.Platform = process.platform): boolean {
  return ['linux', 'freebsd', 'sunos', 'aix'].includes(platform);
}
