import { FILTER_TITLES } from '../../shared/ir/http-filter.js';
import { isControl, type RuleStep, type TrustLevel } from '../../shared/ir/request-order.js';

const OWNERS: Readonly<Record<TrustLevel, string | undefined>> = {
  operator: 'class',
  gateway: 'Gateway',
  'listener-set': 'ListenerSet',
  route: undefined,
};

const COUNTS = { anonymous: 'unless keyed by identity', identified: 'if keyed by identity' };

/** Names steps for people, with their owners unless that is the route. `titles` are those of the controls, by key. */
export function stepTitles(
  steps: readonly RuleStep[],
  titles: ReadonlyMap<string, string>,
): readonly string[] {
  return steps.flatMap((step) => {
    if (step.type === 'seal') return [];
    if (!isControl(step)) return FILTER_TITLES[step.type];
    const title = titles.get(step.key) ?? step.key;
    const details = [
      OWNERS[step.owner],
      step.counts && COUNTS[step.counts],
      step.precheck && 'precheck',
    ].filter(Boolean);
    return details.length === 0 ? title : `${title} (${details.join(', ')})`;
  });
}
