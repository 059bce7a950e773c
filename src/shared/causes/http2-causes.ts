import type { CauseTable } from './cause.js';

/** Why an HTTP/2 stream or connection ends, towards clients and backends. */
export const HTTP2_CAUSES = {} as const satisfies CauseTable;
