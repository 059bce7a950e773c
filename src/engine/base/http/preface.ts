/** RFC 9113 §3.4: what a client sends first. */
export const CLIENT_PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');

/**
 * Whether the first line of a connection is not HTTP of any version: three words, of which the second is not
 * a request target and the third not a version. RFC 9113 §3.4 requires closing such a connection, and its
 * client would not understand an HTTP/1.1 response either.
 */
export function isForeignPreface(buffer: Buffer, start: number, end: number): boolean {
  const lineEnd = buffer.indexOf(0x0a, start);
  if (lineEnd < 0 || lineEnd >= end) return false;
  const [, target = '', version = ''] = buffer.toString('latin1', start, lineEnd).split(' ');
  return /^[A-Za-z]+$/.test(target) && version !== '' && !version.startsWith('HTTP/');
}
