import { trimOws } from '../../../../shared/formats/http/white-space.js';
import type { Compression, ContentCoding } from '../../../../shared/ir/http.js';
import type { RequestHead } from './heads.js';
import { signedHeadersOf } from './request-signature.js';

/**
 * The offered codings that a client accepts by its Accept-Encoding (RFC 9110 §12.5.3), in its order of
 * preference.
 */
export function preferredCodings<T extends string>(header: string, offered: readonly T[]): readonly T[] {
  const weights = new Map<string, number>();
  for (const part of header.toLowerCase().split(',')) {
    const [name = '', ...parameters] = part.split(';').map(trimOws);
    const weight = parameters.find((text) => text.startsWith('q='))?.slice(2);
    weights.set(name, weight === undefined ? 1 : Number(weight));
  }
  const weightOf = (coding: T): number => weights.get(coding) ?? weights.get('*') ?? 0;
  return offered.filter((coding) => weightOf(coding) > 0).sort((a, b) => weightOf(b) - weightOf(a));
}

/** Memoizes the coding for each Accept-Encoding value, because clients send few distinct values. */
const choices = new WeakMap<Compression, Map<string, ContentCoding | 'none'>>();
const MAX_CHOICES = 64;
const LONGEST_KEPT = 128;

/** The coding in which a request gets a compressible response. */
export function codingFor(compression: Compression, request: RequestHead): ContentCoding | undefined {
  const { fields } = request;
  if (!fields.has('accept-encoding')) return undefined;
  // Do not compress for signed requests. Clients of object stores such as S3 treat Content-Encoding as object
  // metadata, and would save the compressed bytes.
  if (signedHeadersOf(request)) return undefined;
  const lines = fields.getAll('accept-encoding');
  const header = lines.length === 1 ? (lines[0] ?? '') : lines.join();
  let known = choices.get(compression);
  if (!known || known.size >= MAX_CHOICES)
    choices.set(compression, (known = new Map<string, ContentCoding | 'none'>()));
  let choice = known.get(header);
  if (choice === undefined) {
    choice = preferredCodings(header, compression.codings)[0] ?? 'none';
    if (header.length <= LONGEST_KEPT) known.set(header, choice);
  }
  return choice === 'none' ? undefined : choice;
}
