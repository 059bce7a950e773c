import type { CauseTable } from './cause.js';

/** Why an HTTP/1.1, TCP or TLS connection ends. */
export const CONNECTION_CAUSES = {} as const satisfies CauseTable;
