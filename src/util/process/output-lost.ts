/**
 * Whether an error says that nobody reads any more what this process prints: its terminal was closed, or the program
 * behind the pipe has ended. To report that would fail again, and so on without end.
 */
export function isOutputLost(error: unknown): boolean {
  if (!(error instanceof Error && 'code' in error && 'syscall' in error)) return false;
  return error.syscall === 'write' && (error.code === 'EPIPE' || error.code === 'EIO');
}
