import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

/** What holds there when the value cannot be read. */
const DEFAULT_BYTES = 1024 * 1024;
const POWERS = { '': 0, k: 1, m: 2, g: 3 } as const;

/** `proxy-body-size`, in nginx' sizes: `8m` is 8 MiB, `0` no limit. */
export function readBodySize(annotations: AnnotationReader): IngressTraits {
  const text = annotations.text('proxy-body-size');
  if (text === undefined) return {};
  const bytes = parseNginxSize(text);
  if (bytes === undefined) {
    annotations.refuse('proxy-body-size', `"${text}" is no size such as 8m or 512k; 1m holds`);
    return limitTo(DEFAULT_BYTES);
  }
  return bytes === 0 ? {} : limitTo(bytes);
}

function limitTo(bytes: number): IngressTraits {
  return { traffic: { requestBody: { maxSize: String(bytes) } } };
}

function parseNginxSize(text: string): number | undefined {
  const [, amount, unit = ''] = /^(\d+)([kmg]?)$/.exec(text.toLowerCase()) ?? [];
  return amount === undefined ? undefined : Number(amount) * 1024 ** POWERS[unit as keyof typeof POWERS];
}
