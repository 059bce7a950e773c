import { isUtf8 } from 'node:buffer';

/** The text that a header value or a target stands for. Codecs read their bytes as latin-1, but most clients send UTF-8. */
export function fieldText(value: string): string {
  if (!/[\u0080-\u00ff]/.test(value) || /[\u0100-\uffff]/.test(value)) return value;
  const bytes = Buffer.from(value, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : value;
}
