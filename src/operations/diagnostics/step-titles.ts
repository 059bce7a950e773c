import { FILTER_TITLES } from '../../shared/ir/http-filter.js';
import {
  controlsOf,
  isControl,
  isExternalAuth,
  isPolicyFilter,
  isPrecheck,
  isTricksterFilter,
  rewritesAfter,
  type RuleStep,
  type TrustLevel,
} from '../../shared/ir/request-order.js';

const OWNERS: Readonly<Record<TrustLevel, string | undefined>> = {
  operator: 'class',
  gateway: 'Gateway',
  'listener-set': 'ListenerSet',
  route: undefined,
};

const COUNTS = { anonymous: 'unless keyed by identity', identified: 'if keyed by identity' };

/**
 * Names steps for people, with their owners unless that is the route.
 *
 * @param titles those of the controls, by key.
 * @param location the listener or backendRef that has these steps, unless they are a rule's.
 */
export function stepTitles(
  steps: readonly RuleStep[],
  titles: ReadonlyMap<string, string>,
  location?: string,
): readonly string[] {
  const titleOf = (key: string): string => titles.get(key) ?? key;
  return steps.flatMap((step, position) => {
    if (step.type === 'seal') return [];
    const title = isControl(step) ? titleOf(step.key) : FILTER_TITLES[step.type];
    const edits = isExternalAuth(step)
      ? [...controlsOf(steps).filter(isPolicyFilter), ...rewritesAfter(steps, position)]
      : [];
    const details = (
      isControl(step)
        ? [OWNERS[step.owner], step.phase, step.counts && COUNTS[step.counts], step.precheck && 'precheck']
        : [
            location,
            edits.length > 0 &&
              `also checks the edits of ${edits.map(({ key }) => titleOf(key)).join(' and ')}`,
          ]
    ).filter(Boolean);
    return details.length === 0 ? title : `${title} (${details.join(', ')})`;
  });
}

/** The page of the manual for a rule whose steps do not simply run once, each on the result of the last. */
export function stepReference(steps: readonly RuleStep[]): string | undefined {
  const [first, last] = [steps.findIndex(isExternalAuth), steps.findLastIndex(isExternalAuth)];
  const concernsService =
    first >= 0 &&
    (steps.some(isPolicyFilter) ||
      controlsOf(steps.slice(0, last)).some((step) => isTricksterFilter(step) && !step.phase) ||
      rewritesAfter(steps, first).length > 0);
  return concernsService || steps.some(isPrecheck) ? 'docs/reference/step-order.md' : undefined;
}
