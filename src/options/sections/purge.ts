import type { Reader } from '../../shared/formats/options/readers.js';
import { list, section, value } from '../../shared/formats/options/fields.js';

export interface PurgeOptions {
  /** The response headers that carry cache tags, in lower case. */
  readonly tagFields: readonly string[];
}

const readFieldName: Reader<string> = (given) =>
  typeof given === 'string' && /^[A-Za-z0-9!#$%&'*+.^_`|~-]+$/.test(given)
    ? { value: given.toLowerCase() }
    : { problem: 'must be an HTTP header name such as Cache-Tag' };

export const purgeSection = section(
  {
    tag_headers: list(value(readFieldName, { meaning: 'name of a response header' }), {
      default: ['Cache-Tag', 'Surrogate-Key'],
      meaning: 'Response headers that contain [purge tags](../guides/purge.md#tags).',
    }),
  },
  (given): PurgeOptions => ({ tagFields: given.tag_headers }),
);
