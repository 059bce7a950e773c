/**
 * Every step runs once, so a step that has to be both before and after another has no safe position. Translation closes
 * a rule that has such a step, until its author chooses the position.
 */
import {
  controlsOf,
  isBefore,
  isControl,
  isExternalAuth,
  isLessTrusted,
  isPolicyMirror,
  isPolicyRewrite,
  isTricksterFilter,
  type RuleControl,
  type RuleStep,
} from './request-order.js';

export interface OrderConflict {
  /**
   * - `unchecked-edit`: a policy without a phase edits a request that ExternalAuth has checked
   * - `trusted-filter`: a less trusted owner could read, edit or respond before the filter of a policy without a phase
   * - `listed-filter`: an ExtensionRef before ExternalAuth may read an identity that is not verified yet
   */
  readonly kind: 'unchecked-edit' | 'trusted-filter' | 'listed-filter';
  readonly step: RuleControl;
}

/** The result includes steps that leave requests alone, such as a filter without `onRequest`. Callers skip those. */
export function orderConflicts(all: readonly RuleStep[]): readonly OrderConflict[] {
  // A control in detect mode denies nothing, and must not close the rule.
  const steps = all.filter((step) => !isControl(step) || step.isDetecting !== true);
  return steps.flatMap((step, position): OrderConflict | [] => {
    if (!isControl(step) || step.phase || !(isTricksterFilter(step) || isPolicyRewrite(step))) return [];
    const earlier = steps.slice(0, position);
    if (step.isListed === true)
      return steps.slice(position).some(isExternalAuth) ? { kind: 'listed-filter', step } : [];
    if (earlier.some(isExternalAuth)) return { kind: 'unchecked-edit', step };
    return isTricksterFilter(step) && isExposed(step, earlier, steps) ? { kind: 'trusted-filter', step } : [];
  });
}

/** Whether one of the `earlier` steps gives a less trusted owner the request, which `filter` has not checked yet. */
function isExposed(filter: RuleControl, earlier: readonly RuleStep[], all: readonly RuleStep[]): boolean {
  const lessTrusted = (steps: readonly RuleStep[]): readonly RuleControl[] =>
    controlsOf(steps).filter((step) => isLessTrusted(step, filter.owner));
  // A built-in check shows its owner nothing, unless that owner can read the requests that the check denies.
  const readsDenied = lessTrusted(all).some(readsDeniedRequests);
  return lessTrusted(earlier).some(
    (step) =>
      !isBefore(step, 'access') && !isPolicyMirror(step) && (step.isSelfContained !== true || readsDenied),
  );
}

/** An error page Service, and the response steps of TricksterFilters and snippets, run after a denial too. */
function readsDeniedRequests({ stage, role, isSelfContained }: RuleControl): boolean {
  return isSelfContained !== true && (stage === 'errors' || stage === 'filter' || role === 'router');
}
