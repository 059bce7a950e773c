import type { FilterFailure } from '../../../shared/ir/filter-program.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

export const FILTERS_DISABLED =
  'filters are disabled; the operator enables them with the class parameter filters';

/** One constructor per outcome of a TricksterFilter. */
export const filterConditions = {
  accepted: (hooks: readonly string[]): Condition =>
    condition('Accepted', 'True', 'Accepted', `The filter exports ${hooks.join(', ')}`),
  invalid: reporter('Accepted', 'False', 'Invalid'),
  refNotFound: reporter('Accepted', 'False', 'RefNotFound'),
  disabled: (): Condition =>
    reporting('Accepted', 'False', 'FiltersDisabled', 'No class has the parameter filters: true'),
  healthy: (): Condition => condition('Healthy', 'True', 'Healthy', 'No call has failed recently'),
  failed: ({ message }: FilterFailure): Condition => reporting('Healthy', 'False', 'CallFailed', message),
} as const;
