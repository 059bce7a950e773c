import type { PurgeRequest } from '../../src/shared/ir/purge-request.js';

/** A hard one that names only what is given. */
export function purgeRequest(given: Partial<PurgeRequest>): PurgeRequest {
  return { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false, ...given };
}
