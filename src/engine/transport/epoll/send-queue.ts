import { readSync } from 'node:fs';
import { constants } from 'node:os';
import type { FileSpan } from '../transport.js';
import { MAX_VECTORS, WOULD_BLOCK, type SystemCalls } from './system-calls.js';

/**
 * Sends from the front of the queue until it is empty or the kernel has no room, and removes the data that was sent.
 * Returns 0 or a negative errno.
 */
export function sendQueue(system: SystemCalls, fd: number, queue: Buffer[]): number {
  while (queue.length > 0) {
    const offered = Math.min(queue.length, MAX_VECTORS);
    let sent = system.sendAll(fd, queue);
    if (sent < 0) return sent === WOULD_BLOCK ? 0 : sent;
    let whole = 0;
    for (const bytes of queue) {
      if (sent < bytes.length) {
        queue[whole] = bytes.subarray(sent);
        break;
      }
      sent -= bytes.length;
      whole++;
    }
    queue.splice(0, whole);
    if (whole < offered) break;
  }
  return 0;
}

/** Sends the span until it is empty or the kernel has no room. Returns 0 or a negative errno. */
export function sendSpan(system: SystemCalls, fd: number, span: FileSpan): number {
  // A short count may also mean that the file ends there, which only another call reveals.
  while (span.length > 0) {
    const sent = system.sendFile(fd, span);
    if (sent === 0) return -constants.errno.EIO;
    if (sent < 0) return sent === WOULD_BLOCK ? 0 : sent;
    span.offset += sent;
    span.length -= sent;
  }
  return 0;
}

/** Copies a span whose pages are cached. Returns a negative errno if the file ends early or cannot be read. */
export function readSpan({ fd, offset, length }: FileSpan): Buffer | number {
  const bytes = Buffer.allocUnsafeSlow(length);
  try {
    return readSync(fd, bytes, 0, length, offset) === length ? bytes : -constants.errno.EIO;
  } catch {
    return -constants.errno.EIO;
  }
}
