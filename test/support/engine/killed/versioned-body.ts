export const FILE_KEYS = 200;

/** A change as reported by a process that may be killed. */
export interface Change {
  readonly key: string;
  readonly version: number;
  readonly isDone: boolean;
}

const MAX_BYTES = 100_000;
/** Such a body has a file of its own. */
const LARGE_BYTES = 1_500_000;

/** No other key or version has the same, nor any part of it. */
export function versionedBody(key: string, version: number): Buffer {
  const length = ((version * 7_919) % MAX_BYTES) + (key.includes('large') ? LARGE_BYTES : 0);
  return Buffer.alloc(length, `${key} ${String(version)} `);
}
