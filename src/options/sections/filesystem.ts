import { Type } from '@sinclair/typebox';

import type { FilesOptions } from '../../engine/cache/tiers/tier-options.js';
import { section, value } from '../../shared/formats/options/fields.js';
import { readDuration, type Reader, readName, sizeFrom } from '../../shared/formats/options/readers.js';

/** There must be room for some objects, and for a log of changes. */
const LEAST_BYTES = 16 * 1024 * 1024;

const readBudget: Reader<number> = (given) => {
  const reading = sizeFrom(0)(given);
  return 'value' in reading && reading.value < LEAST_BYTES ? { problem: 'must be at least 16Mi' } : reading;
};

/** The second tier on disk. */
export const filesystemSection = section(
  {
    cache_path: value(readName, {
      default: '/tmp/trickster',
      meaning: 'The directory of the `filesystem` provider. Only one process can use it at a time.',
    }),
    max_size_bytes: value(readBudget, {
      default: '1Gi',
      meaning: 'The hard size limit of the directory.',
    }),
    read_timeout: value(readDuration, {
      default: '250ms',
      meaning: 'The timeout of a disk read. After it, the response is fetched from the backend.',
    }),
  },
  (given): FilesOptions => ({
    provider: 'filesystem',
    folder: given.cache_path,
    maxSizeBytes: given.max_size_bytes,
    readTimeoutMs: given.read_timeout,
  }),
);

export const indexSection = section(
  {
    max_size_bytes: Type.Optional(
      value(readBudget, {
        meaning: "Trickster's name for `filesystem.max_size_bytes`. Takes precedence if set.",
      }),
    ),
  },
  (given) => ({ ...(given.max_size_bytes !== undefined && { maxSizeBytes: given.max_size_bytes }) }),
);
