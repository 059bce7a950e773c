import type { KeyedControl } from '../../shared/ir/access-control.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    rewriter: Rewriter;
  }
}

/** Rewrites requests that passed access control. */
export interface Rewriter extends KeyedControl {
  readonly type: 'rewriter';
  /**
   * Instructions in Trickster's format, such as `['path', 'replace', '/old/', '/new/']`. None refers to
   * another rewriter.
   */
  readonly instructions: readonly (readonly string[])[];
}
