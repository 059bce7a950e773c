import type { CauseTable } from './cause.js';

/** Requests and responses that are invalid or too large, in any version of HTTP. */
export const MESSAGE_CAUSES = {} as const satisfies CauseTable;
