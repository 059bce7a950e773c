import type { ByteRange } from '../semantics/byte-ranges.js';

/** Several ranges of a body of `length` bytes as `multipart/byteranges` (RFC 9110 §14.6). */
export function multipartParts(
  ranges: readonly ByteRange[],
  length: number,
  { boundary, contentType }: { readonly boundary: string; readonly contentType: string | undefined },
): readonly (Buffer | ByteRange)[] {
  const type = contentType === undefined ? '' : `Content-Type: ${contentType}\r\n`;
  const parts = ranges.flatMap((range) => {
    const head = `\r\n--${boundary}\r\n${type}Content-Range: bytes ${range.first}-${range.last}/${length}\r\n\r\n`;
    return [Buffer.from(head, 'latin1'), range];
  });
  return [...parts, Buffer.from(`\r\n--${boundary}--\r\n`, 'latin1')];
}
