import type { CacheKey } from '../../cache/stores/cache-key.js';
import type { SeriesIdentity } from '../query/client-query.js';

/** Looks for a record in the second tier. Resolves with whether memory now holds another version than before. */
export function loadFromTier(identity: SeriesIdentity, key: CacheKey): Promise<boolean> {
  const { store, uri } = identity;
  const { below } = store;
  // A tier that only this process writes to has nothing newer than memory.
  if (!below || (!below.isShared && store.lookup(key).length > 0)) return Promise.resolve(false);
  const former = identity.former && {
    ...identity.former,
    key: key.text.replace(identity.key, identity.former.key),
  };
  return new Promise((resolve) => {
    if (!below.loadFromTier({ key: key.text, uri, former }, resolve)) resolve(false);
  });
}
