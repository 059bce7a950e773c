import type { Fields } from '../../exchange/message/fields.js';

/** Name and value of each cookie of a request (RFC 6265 §4.2.1), in order. */
export function cookiesOf(fields: Fields): readonly (readonly [name: string, value: string])[] {
  return fields
    .getAll('cookie')
    .flatMap((line) => line.split(';'))
    .flatMap((pair): [string, string][] => {
      const at = pair.indexOf('=');
      return at < 0 ? [] : [[pair.slice(0, at).trim(), pair.slice(at + 1).trim()]];
    });
}
