import { toRuleControl } from '../../../src/controls/definitions.js';
import type { AccessControl } from '../../../src/shared/ir/access-control.js';
import type { HttpRule } from '../../../src/shared/ir/http.js';
import { stepsOf } from '../../../src/shared/ir/request-order.js';
import { orderSteps } from '../../../src/shared/ir/order-steps.js';

/** The members that translation gives a rule with these controls of its route. */
export function ruleControls(
  rule: Pick<HttpRule, 'filters'>,
  controls: readonly AccessControl[],
): Pick<HttpRule, 'steps' | 'accessControls'> {
  return {
    accessControls: controls.map(({ key }) => key),
    steps: orderSteps({
      controls: controls.map((one) => toRuleControl(one, 'route')),
      listed: stepsOf(rule),
    }),
  };
}
