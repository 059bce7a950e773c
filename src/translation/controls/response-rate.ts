import type { ResponseRate } from '../../ir/access-control.js';
import { parseSize } from '../../util/text/size.js';

/** The settings of a bandwidth limit, from a policy or from the configuration file: sizes, or numbers of bytes. */
export interface ResponseRateInput {
  readonly maxPerSecond: string | number;
  readonly after?: string | number;
}

export function toResponseRate(key: string, { maxPerSecond, after = 0 }: ResponseRateInput): ResponseRate {
  return { key, type: 'response-rate', bytesPerSecond: bytesOf(maxPerSecond), afterBytes: bytesOf(after) };
}

function bytesOf(size: string | number): number {
  return typeof size === 'number' ? size : (parseSize(size) ?? 0);
}
