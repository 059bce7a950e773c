import type { Compression, ContentCoding } from '../../../ir/http.js';
import type { RequestHead, ResponseHead } from './heads.js';

/** Which of the offered ones a client takes, by its Accept-Encoding (RFC 9110 §12.5.3), what it likes best first. */
export function preferredCodings<T extends string>(header: string, offered: readonly T[]): readonly T[] {
  const weights = new Map<string, number>();
  for (const part of header.toLowerCase().split(',')) {
    const [name = '', ...parameters] = part.split(';').map((text) => text.trim());
    const weight = parameters.find((text) => text.startsWith('q='))?.slice(2);
    weights.set(name, weight === undefined ? 1 : Number(weight));
  }
  const weightOf = (coding: T): number => weights.get(coding) ?? weights.get('*') ?? 0;
  return offered.filter((coding) => weightOf(coding) > 0).sort((a, b) => weightOf(b) - weightOf(a));
}

/** The coding that a response is to get. Where another client would get another one, the head says so in `Vary` from now on. */
export function negotiateCoding(
  compression: Compression,
  request: RequestHead,
  head: ResponseHead,
): ContentCoding | undefined {
  if (!isCompressible(compression, head)) return undefined;
  if (!/accept-encoding|\*/i.test(head.fields.getAll('vary').join()))
    head.fields.add('vary', 'Accept-Encoding');
  if (request.method === 'HEAD') return undefined;
  return preferredCodings(request.fields.getAll('accept-encoding').join(), compression.codings)[0];
}

/** Without a body, or with a part of one. */
const LEFT_ALONE: ReadonlySet<number> = new Set([101, 204, 205, 206, 304]);

function isCompressible(
  { contentTypes, minBytes }: Compression,
  { status, fields, contentLength }: ResponseHead,
): boolean {
  if (LEFT_ALONE.has(status) || fields.has('content-encoding')) return false;
  if (contentLength >= 0 && contentLength < Math.max(minBytes, 1)) return false;
  // RFC 9110 section 7.7.
  if (/no-transform/i.test(fields.getAll('cache-control').join())) return false;
  const type = (fields.get('content-type') ?? '').replace(/;.*/, '').trim().toLowerCase();
  return contentTypes.includes(type) || (contentTypes.includes('*') && !type.startsWith('application/grpc'));
}
