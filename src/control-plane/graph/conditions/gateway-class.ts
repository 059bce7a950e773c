import type { Message } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of a GatewayClass. */
export const gatewayClassConditions = {
  accepted: (): Condition =>
    condition('Accepted', 'True', 'Accepted', 'The GatewayClass is accepted by this controller'),
  invalidParameters: (problem: Message): Condition =>
    reporting('Accepted', 'False', 'InvalidParameters', problem),
} as const;
