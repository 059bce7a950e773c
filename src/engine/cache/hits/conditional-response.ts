import { randomBytes } from 'node:crypto';
import type { ResponseHead } from '../../exchange/message/heads.js';
import { type ByteRange, parseRanges } from '../semantics/byte-ranges.js';
import { isNotModified, isRangeCurrent } from '../semantics/conditional.js';
import type { HitHeads } from './hit-heads.js';
import type { Hit } from './hit.js';
import { multipartParts } from './multipart-ranges.js';
import { fieldOf, type StoredResponse } from '../stored-response.js';

/** Bytes that were made here, or a range of the stored body. */
export type BodyPart = Buffer | ByteRange;

/** What of a stored response a client gets, in this order. */
export interface ResponseLayout {
  readonly head: ResponseHead;
  readonly parts: readonly BodyPart[];
}

/** For a GET or HEAD of a 200 with conditions or a range; undefined: the whole response is meant after all. */
export function conditionalResponse(
  heads: HitHeads,
  response: StoredResponse,
  hit: Hit,
  method: string,
): ResponseLayout | undefined {
  const { conditions, nowMs } = hit;
  if (isNotModified(conditions, response, nowMs))
    return { head: heads.notModified(response, hit), parts: [] };
  const ranges = rangesOf(response, hit, method);
  if (!ranges) return undefined;
  const [range, ...others] = ranges;
  if (!range) return { head: heads.unsatisfiable(response, hit), parts: [] };
  if (others.length === 0) return { head: heads.partial(response, range, hit), parts: [range] };
  const boundary = randomBytes(12).toString('hex');
  const contentType = fieldOf(response, 'content-type');
  const parts = multipartParts(ranges, response.length, { boundary, contentType });
  const length = parts.reduce((sum, part) => sum + lengthOf(part), 0);
  return { head: heads.multipart(response, hit, { boundary, length }), parts };
}

function lengthOf(part: BodyPart): number {
  return Buffer.isBuffer(part) ? part.length : part.last - part.first + 1;
}

/** The requested ranges of a response. Undefined means the whole response. */
export function rangesOf(
  response: StoredResponse,
  { conditions, nowMs }: Pick<Hit, 'conditions' | 'nowMs'>,
  method: string,
): readonly ByteRange[] | undefined {
  if (method !== 'GET' || !conditions.has('range')) return undefined;
  const ifRange = conditions.get('if-range');
  if (ifRange !== undefined && !isRangeCurrent(ifRange, response, nowMs)) return undefined;
  const ranges = parseRanges(conditions.getAll('range').join(','), response.length);
  return ranges === 'ignored' ? undefined : ranges;
}
