import type { KeyedControl } from '../../shared/ir/access-control.js';
import type { ErrorPage } from '../../shared/ir/error-page.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'error-pages': ErrorPageSet;
  }
}

/**
 * Denies no request, but defines the responses to requests that other controls deny, so it runs before them.
 * With several sets, each applies to its own statuses, and the last one takes precedence.
 */
export interface ErrorPageSet extends KeyedControl {
  readonly type: 'error-pages';
  readonly pages: readonly ErrorPage[];
}
