import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'response-rewriter': ResponseRewriter;
  }
}

/** Rewrites the locations in backend responses to the names that clients use. */
export interface ResponseRewriter extends KeyedControl {
  readonly type: 'response-rewriter';
  readonly changes: readonly ResponseChange[];
}

export interface ResponseChange {
  readonly part: 'location' | 'cookieDomain' | 'cookiePath';
  /** The prefix to replace. A domain must match as a whole. */
  readonly from: string;
  readonly to: string;
}
