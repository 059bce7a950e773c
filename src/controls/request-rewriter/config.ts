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

/** Undefined if the instructions change more than headers. */
export function headersRewrittenBy({
  instructions,
}: Pick<Rewriter, 'instructions'>): readonly string[] | undefined {
  return instructions.every(([what]) => what === 'header')
    ? instructions.map((words) => words[2]?.toLowerCase() ?? '')
    : undefined;
}
