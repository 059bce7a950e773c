/**
 * Whether an error means that the output of this process has no reader any more: its terminal was closed, or
 * the program at the end of the pipe exited. Reporting such an error would fail again, endlessly.
 */
export function isOutputLost(error: unknown): boolean {
  if (!(error instanceof Error && 'code' in error && 'syscall' in error)) return false;
  return error.syscall === 'write' && (error.code === 'EPIPE' || error.code === 'EIO');
}
