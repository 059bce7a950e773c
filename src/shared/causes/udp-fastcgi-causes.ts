import type { CauseTable } from './cause.js';

/** Why a UDP session or a FastCGI request ends. */
export const UDP_FASTCGI_CAUSES = {} as const satisfies CauseTable;
