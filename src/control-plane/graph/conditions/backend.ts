import type { Condition } from '../../apis/meta.js';
import { condition, reporter } from './condition.js';

/** One constructor per outcome of an XBackend at a Gateway that sends to it. */
export const backendConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The backend is accepted'),
  invalid: reporter('Accepted', 'False', 'Invalid'),
} as const;
