/**
 * As PID 1 of a container, a program receives only the signals that it handles, and loading this one takes a
 * moment. The entry point therefore installs handlers first. They exit at once, until a command takes over
 * for a graceful shutdown.
 */
const EXIT_STATUS = { SIGINT: 130, SIGTERM: 143 } as const;

function end(signal: keyof typeof EXIT_STATUS): void {
  process.exit(EXIT_STATUS[signal]);
}

export function endOnSignals(): void {
  process.on('SIGINT', end).on('SIGTERM', end);
  // The logrotate files of nginx and Traefik send SIGUSR1. Without a handler, Node.js would open its debugger.
  process.on('SIGUSR1', () => undefined);
}

export function leaveSignals(): void {
  process.off('SIGINT', end).off('SIGTERM', end);
}
