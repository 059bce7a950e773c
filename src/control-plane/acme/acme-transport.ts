import { messageOf } from '../../shared/util/errors.js';
import { parseRecord } from '../../shared/util/is-record.js';
import { AcmeError } from './acme-error.js';

const TIMEOUT_MS = 30_000;
const MAX_RESPONSE_BYTES = 256 * 1024;
/** The longest rate limits of Let's Encrypt last a week. */
export const MAX_RETRY_AFTER_MS = 7 * 86_400_000;

export interface AcmeResponse {
  readonly status: number;
  /** The first value of each header. */
  readonly headers: Readonly<Record<string, string | undefined>> & { readonly location?: string };
  readonly text: string;
  /** Empty unless the body is a JSON object. */
  readonly json: Readonly<Record<string, unknown>>;
  readonly retryAfterMs: number | undefined;
}

export interface TransportOptions {
  readonly directory: string;
  /** PEM. It replaces the default trust store. */
  readonly ca: string | undefined;
  readonly userAgent: string;
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

/**
 * Sends one request to the CA, over verified HTTPS and without following redirects. Nonces and signed requests stay at
 * the directory's origin. A GET carries neither, and some CAs serve renewal information on another host. Rejects with
 * an `AcmeError`.
 */
export async function sendToCa(
  { directory, ca, userAgent, signal: stopped, timeoutMs = TIMEOUT_MS }: TransportOptions,
  method: 'GET' | 'HEAD' | 'POST',
  address: unknown,
  body?: string,
): Promise<AcmeResponse> {
  const url = urlAt(new URL(directory).origin, address, method === 'GET');
  const timeout = AbortSignal.timeout(timeoutMs);
  const headers = {
    'user-agent': userAgent,
    ...(body !== undefined && { 'content-type': 'application/jose+json' }),
  };
  // Most configurations obtain no certificate, so the library loads on first use.
  const { createDispatcher } = await import('./acme-dispatcher.js');
  const client = createDispatcher(ca);
  try {
    const signal = AbortSignal.any([stopped, timeout]);
    const response = await client.request({
      origin: url.origin,
      path: url.pathname + url.search,
      method,
      headers,
      body: body ?? null,
      signal,
    });
    const text = await readBody(response.body, url);
    const fields = Object.fromEntries(
      Object.entries(response.headers).map(([name, value]) => [name, [value].flat()[0]]),
    );
    const retryAfterMs = parseRetryAfter(fields['retry-after'], Date.now());
    return { status: response.statusCode, headers: fields, text, json: parseRecord(text), retryAfterMs };
  } catch (error) {
    if (error instanceof AcmeError) throw error;
    if (timeout.aborted)
      throw new AcmeError('local:unreachable', `${url.origin} did not respond within ${timeoutMs / 1000}s`);
    throw connectionError(url, error);
  } finally {
    await client.destroy();
  }
}

function urlAt(origin: string, address: unknown, mayLeaveOrigin: boolean): URL {
  const url = typeof address === 'string' ? URL.parse(address) : null;
  if (!url) throw new AcmeError('local:protocol', `a response of ${origin} lacks a required URL`);
  if (url.protocol !== 'https:')
    throw new AcmeError('local:protocol', `${origin} refers to a URL without HTTPS`);
  if (url.origin !== origin && !mayLeaveOrigin)
    throw new AcmeError('local:protocol', `${origin} refers to another origin, ${url.origin}`);
  return url;
}

async function readBody(response: AsyncIterable<Buffer>, { origin }: URL): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES)
      throw new AcmeError('local:protocol', `a response of ${origin} exceeds 256 KiB`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function connectionError({ origin }: URL, error: unknown): AcmeError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const type = /CERT|SIGNATURE/.test(code) ? 'local:untrusted' : 'local:unreachable';
  return new AcmeError(type, `the request to ${origin} failed: ${messageOf(error) || code}`);
}

/** RFC 9110 section 10.2.3: seconds, or a date. */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | undefined {
  if (value === undefined) return undefined;
  const ms = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - nowMs;
  return Number.isNaN(ms) ? undefined : Math.min(Math.max(ms, 0), MAX_RETRY_AFTER_MS);
}
