/** More variants than this under one key indicate a response that varies per client. */
export const MAX_VARIANTS = 32;
/** Share of the budget that bodies being written may take, so that slow responses cannot empty the cache. */
export const PENDING_SHARE = 0.5;
/** Small bodies may take this much more, so that stalled downloads do not keep pages from being stored. */
export const SMALL_PENDING_SHARE = 0.1;
/** A body is large from this share of the budget. */
export const LARGE_SHARE = 1 / 128;
/** The maximum number of body bytes passed to a client connection at once. A codec or TLS may copy that much. */
export const MAX_VIEW_BYTES = 128 * 1024;
/** Share of the disk tier that bodies being written may take, and therefore also the largest body. */
export const MAX_FILL_SHARE = 0.85;
