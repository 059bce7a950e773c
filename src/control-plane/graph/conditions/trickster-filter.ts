import type { Message } from '../../../shared/causes/problem-message.js';
import type { FilterFailure } from '../../../shared/ir/filter-program.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

export const FILTERS_DISABLED =
  'filters are disabled; the operator enables them with the class parameter filters';

/** One constructor per outcome of a TricksterFilter. */
export const filterConditions = {
  accepted: (hooks: readonly string[]): Condition =>
    condition('Accepted', 'True', 'Accepted', `The filter exports ${hooks.join(', ')}`),
  invalid: (problem: Message): Condition => reporting('Accepted', 'False', 'Invalid', problem),
  refNotFound: (problem: Message): Condition => reporting('Accepted', 'False', 'RefNotFound', problem),
  disabled: (): Condition =>
    reporting('Accepted', 'False', 'FiltersDisabled', 'No class has the parameter filters: true'),
  healthy: (): Condition => condition('Healthy', 'True', 'Healthy', 'No call has failed recently'),
  failed: ({ message }: FilterFailure): Condition => reporting('Healthy', 'False', 'CallFailed', message),
} as const;
