import type { Message } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of an XBackend at a Gateway that sends to it. */
export const backendConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The backend is accepted'),
  invalid: (problem: Message): Condition => reporting('Accepted', 'False', 'Invalid', problem),
} as const;
