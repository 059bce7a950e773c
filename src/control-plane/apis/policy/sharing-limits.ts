import { isRecord } from '../../../shared/util/is-record.js';

/** Without these settings of a cache policy, no response is shared more widely. */
const HARMLESS_FIELDS = new Set(
  `targetRefs targetSelectors cacheName negativeCacheName invalidation provider resultHeader timeout healthMode
  loadBalancing loadBalancingKey sticky stickyKey stickyTTL stickyIdle`
    .toLowerCase()
    .split(/\s+/),
);

/** Whether ignoring an invalid cache policy may let another one share responses that this one keeps private. */
export function mayLimitSharing(spec: object): boolean {
  return Object.entries(spec).some(([field, value]: readonly [string, unknown]) => {
    if (field === 'handler') return String(value).toLowerCase() !== 'proxycache';
    if (field === 'freshness') return !isRecord(value) || mayLimitSharing(value);
    // A lifetime of 0 turns caching off.
    if (/^(default|max)TTL$/i.test(field)) return /^\D*0[^1-9]*$/.test(JSON.stringify(value));
    return !HARMLESS_FIELDS.has(field.toLowerCase());
  });
}
