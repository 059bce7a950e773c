import type { LoadResult } from './load-result.js';
import { runProgram } from './run-program.js';

/** Clients at a time, each of which makes one handshake after the other. */
const CLIENTS = 16;

/**
 * TLS handshakes. `full`: TLS 1.3. `resumed`: TLS 1.2 with a session ticket, because the tool does not wait for the tickets
 * of TLS 1.3.
 */
export async function handshakes(
  kind: 'full' | 'resumed',
  port: number,
  seconds: number,
): Promise<LoadResult> {
  const counts = await Promise.all(Array.from({ length: CLIENTS }, () => client(kind, port, seconds)));
  const count = counts.reduce((sum, each) => sum + each, 0);
  return { count, failed: 0, perSecond: count / seconds };
}

async function client(kind: 'full' | 'resumed', port: number, seconds: number): Promise<number> {
  const flags = kind === 'full' ? ['-new', '-tls1_3'] : ['-reuse', '-tls1_2'];
  const output = await runProgram([
    ...['openssl', 's_time', '-connect', `127.0.0.1:${port}`, '-time', String(seconds)],
    ...flags,
  ]);
  const [, count] = /(\d+) connections in \d+ real seconds/.exec(output) ?? [];
  if (count === undefined) throw new Error(`s_time printed no result:\n${output}`);
  return Number(count);
}
