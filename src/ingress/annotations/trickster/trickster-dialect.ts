import type { Dialect } from '../dialect.js';
import { readCaching } from './caching.js';
import { readPaths } from './paths.js';

/** Annotations of the product's own. */
export const TRICKSTER_DIALECT: Dialect = {
  prefix: 'trickstercache.org/',
  readers: [readCaching, readPaths],
};
