import type { Condition } from '../../apis/meta.js';
import { condition, reporter } from './condition.js';

/** One constructor per outcome of a GatewayClass. */
export const gatewayClassConditions = {
  accepted: (): Condition =>
    condition('Accepted', 'True', 'Accepted', 'The GatewayClass is accepted by this controller'),
  invalidParameters: reporter('Accepted', 'False', 'InvalidParameters'),
} as const;
