import { unescape } from 'node:querystring';

import type { Response, ThreadMethod } from './send-request.js';

export interface Result {
  readonly passed: number;
  readonly failed: number;
}

export function sumOf(results: readonly Result[]): Result {
  return {
    passed: results.reduce((sum, { passed }) => sum + passed, 0),
    failed: results.reduce((sum, { failed }) => sum + failed, 0),
  };
}

/** Says where two responses differ first. */
export function describeDifference(
  { path, body }: ThreadMethod,
  { ours, own, result }: { readonly ours: string; readonly own: string } & Pick<Response, 'result'>,
): void {
  let at = 0;
  while (at < ours.length && ours[at] === own[at]) at += 1;
  const from = Math.max(0, at - 80);
  const query = unescape(`${path} ${body?.toString() ?? ''}`.replaceAll('+', ' '));
  console.log(`FAIL ${query} (${result})`);
  console.log(`   ${ours.slice(from, at + 120)}\n ≠ ${own.slice(from, at + 120)}`);
}
