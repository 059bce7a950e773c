import type { Dialect } from '../dialect.js';
import { readCaching } from './caching.js';
import { readPaths } from './paths.js';

/** The gateway's own annotations. */
export const TRICKSTER_DIALECT: Dialect = {
  prefix: 'trickstercache.org/',
  readers: [readCaching, readPaths],
};
