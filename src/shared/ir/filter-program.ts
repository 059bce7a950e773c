/** The functions that a TricksterFilter may export, in the order in which they run. */
export const FILTER_HOOKS = ['onRequest', 'onBackendResponse', 'onResponse'] as const;
export type FilterHook = (typeof FILTER_HOOKS)[number];

/** What a filter is made of. `code` is TypeScript before compilation and JavaScript after it, at the same positions. */
export interface FilterProgram {
  readonly code: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, string>>;
  /** Only the syntax is checked, because the top level may need values that are missing. */
  readonly isIncomplete?: boolean;
}

export type CompiledFilter =
  { readonly code: string; readonly hooks: readonly FilterHook[] } | { readonly problem: string };

export interface FilterCompilation {
  readonly program: FilterProgram;
  readonly compiled: CompiledFilter;
}

/** By `namespace/name` of the filter. */
export type FilterCompilations = ReadonlyMap<string, FilterCompilation>;

/** Why a call of a filter has failed. */
export interface FilterFailure {
  readonly reason: 'Exception' | 'TimeLimit' | 'MemoryLimit';
  /** Begins with the line and column in the source, if they are known. It contains no value of a Secret. */
  readonly message: string;
}

export interface FilterFailureReport extends FilterFailure {
  /** `namespace/name`. */
  readonly filter: string;
  /** The `revision` of the filter's control. */
  readonly revision: string;
}
