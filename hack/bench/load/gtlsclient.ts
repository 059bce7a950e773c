import type { LoadResult } from './load-result.js';
import { runProgram } from './run-program.js';

interface GtlsclientOptions {
  readonly port: number;
  readonly path: string;
  readonly connections: number;
  /** Of each connection, of which 100 are open at a time. */
  readonly requests: number;
  readonly seconds: number;
}

const CLIENT = [
  'gtlsclient',
  '--sni=bench.test',
  '--exit-on-all-streams-close',
  '--no-quic-dump',
  '--no-http-dump',
];

/**
 * HTTP/3, closed loop. The client counts nothing when it is quiet, and is slow otherwise. It exits only when all its
 * streams have closed, so one logged request checks the status, and the others are counted by their connections.
 */
export async function gtlsclient({
  port,
  path,
  connections,
  requests,
  seconds,
}: GtlsclientOptions): Promise<LoadResult> {
  const target = ['127.0.0.1', String(port), `https://bench.test:${port}${path}`];
  if (!(await runProgram([...CLIENT, ...target])).includes('[:status: 200]'))
    throw new Error(`${path}: no 200`);
  const start = performance.now();
  const result = { count: 0, failed: 0 };
  const repeat = async (): Promise<void> => {
    while (performance.now() - start < seconds * 1000) {
      const errors = await runProgram([...CLIENT, '--quiet', `--nstreams=${requests}`, ...target]);
      result[errors === '' ? 'count' : 'failed'] += requests;
    }
  };
  await Promise.all(Array.from({ length: connections }, repeat));
  return { ...result, perSecond: (result.count * 1000) / (performance.now() - start) };
}
