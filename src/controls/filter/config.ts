import type { KeyedControl } from '../../shared/ir/access-control.js';
import type { FilterHook } from '../../shared/ir/filter-program.js';
import type { SecretBytes } from '../../shared/util/secret-bytes.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    filter: FilterControl;
  }
}

/** A compiled TricksterFilter. Its key is `filter/namespace/name`. */
export interface FilterControl extends KeyedControl {
  readonly type: 'filter';
  /** JavaScript, with the lines and columns of the TypeScript source. */
  readonly code: string;
  readonly hooks: readonly FilterHook[];
  readonly parameters: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, SecretBytes>>;
  /** Changes with the code and the parameters, so that the status shows no failure of an earlier version. */
  readonly revision: string;
}

/** The request headers that a filter changes. Undefined if they are unknown. */
export function headersFilteredBy({ hooks }: Pick<FilterControl, 'hooks'>): readonly string[] | undefined {
  return hooks.includes('onRequest') ? undefined : [];
}
