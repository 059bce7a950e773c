import type { CauseTable } from './cause.js';

/** Why an HTTP/3 stream or a QUIC connection ends. */
export const HTTP3_CAUSES = {} as const satisfies CauseTable;
