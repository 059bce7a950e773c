import type { CauseTable } from './cause.js';

/** Why an exchange fails: routing, access controls, limits, backends and the cache. */
export const REQUEST_CAUSES = {
  'no-route': {
    status: 404,
    error: 'destination_not_found',
    text: 'no rule matches',
    fix: 'Compare the host and path with the routes: `explain URL` shows the nearest ones.',
  },
} as const satisfies CauseTable;
