/** Export requests, what their responses mean, and their retries (OTLP specification, "OTLP/HTTP Response"). */
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import { doubledMs } from '../../util/async/backoff.js';
import { messageOf } from '../../util/errors.js';
import { isRecord } from '../../util/is-record.js';
import type { TracerOptions } from './span.js';

const compress = promisify(gzip);

/** The specification forbids retrying any other status. */
const RETRYABLE_STATUSES: ReadonlySet<number> = new Set([429, 502, 503, 504]);
const PAUSE = { firstMs: 1_000, maxMs: 60_000 };
const MAX_RESPONSE_BYTES = 64 * 1024;
const MAX_MESSAGE_LENGTH = 256;

export type ExportOutcome =
  /** The collector took the request, except for `rejected` spans, which must not be sent again. */
  | { readonly type: 'accepted'; readonly rejected: number; readonly problem?: string }
  | { readonly type: 'retryable'; readonly problem: string; readonly retryAfterMs?: number | undefined }
  | { readonly type: 'refused'; readonly problem: string };

/** Returns the outcome of the last attempt. `signal` ends the retries early. */
export async function exportWithRetries(
  attempt: () => Promise<ExportOutcome>,
  maxAttempts: number,
  signal?: AbortSignal,
): Promise<ExportOutcome> {
  for (let attempts = 1; ; attempts++) {
    const outcome = await attempt();
    if (outcome.type !== 'retryable' || attempts === maxAttempts) return outcome;
    await wait(pauseMsOf(attempts, outcome.retryAfterMs), undefined, { ref: false, signal }).catch(
      () => undefined,
    );
    if (signal?.aborted) return outcome;
  }
}

/** Exponential backoff with jitter, so that replicas do not retry together. */
export function pauseMsOf(attempts: number, retryAfterMs: number | undefined): number {
  const backoffMs = doubledMs(attempts - 1, PAUSE.firstMs) * (0.8 + 0.4 * Math.random());
  return Math.min(retryAfterMs ?? backoffMs, PAUSE.maxMs);
}

/** Never rejects. */
export async function postSpans(json: string, options: TracerOptions): Promise<ExportOutcome> {
  const { endpoint, headers, timeoutMs, isCompressed } = options;
  try {
    const response = await fetch(endpoint, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        ...(isCompressed && { 'content-encoding': 'gzip' }),
        ...headers,
      },
      body: isCompressed ? await compress(json) : json,
      signal: AbortSignal.timeout(timeoutMs),
      redirect: 'manual',
    });
    return outcomeOfResponse(
      response.status,
      response.headers.get('retry-after') ?? '',
      await readJson(response),
    );
  } catch (error) {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    return { type: 'retryable', problem: messageOf(cause) };
  }
}

export function outcomeOfResponse(status: number, retryAfter: string, body?: unknown): ExportOutcome {
  if (status < 300) return { type: 'accepted', ...partialSuccessOf(body) };
  const problem = `the collector responded with status ${status}`;
  return RETRYABLE_STATUSES.has(status)
    ? { type: 'retryable', problem, retryAfterMs: retryAfterMsOf(retryAfter) }
    : { type: 'refused', problem };
}

/** Undefined for a body that is too large, broken or not JSON. The status alone then decides. */
async function readJson({ body }: Response): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const chunk of body ?? []) {
      if (!(chunk instanceof Uint8Array) || (length += chunk.length) > MAX_RESPONSE_BYTES) return undefined;
      chunks.push(chunk);
    }
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    return undefined;
  }
}

function partialSuccessOf(body: unknown): { readonly rejected: number; readonly problem?: string } {
  const partial = isRecord(body) ? body['partialSuccess'] : undefined;
  if (!isRecord(partial)) return { rejected: 0 };
  // An int64 is a string in JSON, but a number is valid as well.
  const rejected = Number(partial['rejectedSpans']);
  if (!Number.isInteger(rejected) || rejected <= 0) return { rejected: 0 };
  const message = partial['errorMessage'];
  const reason =
    typeof message === 'string' && message !== '' ? `: ${message.slice(0, MAX_MESSAGE_LENGTH)}` : '';
  return { rejected, problem: `the collector rejected spans${reason}` };
}

/** Seconds or a date (RFC 9110 section 10.2.3). */
function retryAfterMsOf(value: string): number | undefined {
  const ms = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.now();
  return ms > 0 ? ms : undefined;
}
