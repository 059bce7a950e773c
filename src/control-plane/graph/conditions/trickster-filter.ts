import type { Message } from '../../../shared/causes/problem-message.js';
import type { FilterFailure } from '../../../shared/ir/filter-program.js';
import type { Condition } from '../../apis/meta.js';
import { condition } from './condition.js';

export const FILTERS_DISABLED =
  'filters are disabled; the operator enables them with the class parameter filters';

/** One constructor per outcome of a TricksterFilter. */
export const filterConditions = {
  accepted: (hooks: readonly string[]): Condition =>
    condition('Accepted', 'True', 'Accepted', `The filter exports ${hooks.join(', ')}`),
  invalid: (problem: Message): Condition => condition('Accepted', 'False', 'Invalid', problem),
  refNotFound: (problem: Message): Condition => condition('Accepted', 'False', 'RefNotFound', problem),
  disabled: (): Condition =>
    condition('Accepted', 'False', 'FiltersDisabled', 'No class has the parameter filters: true'),
  healthy: (): Condition => condition('Healthy', 'True', 'Healthy', 'No call has failed recently'),
  failed: ({ message }: FilterFailure): Condition => condition('Healthy', 'False', 'CallFailed', message),
} as const;
