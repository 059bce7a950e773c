/** Places the steps of policies that set `phase`. Each runs once, on the result of the step before it. */
import {
  isControl,
  isExternalAuth,
  isLessTrusted,
  isPolicyFilter,
  isPolicyMirror,
  type RuleControl,
  type RuleStep,
  TRUST_LEVELS,
} from './request-order.js';

/**
 * For each owner, from the class to the route: its access controls, then its `Early` steps. `proxy_set_header` comes
 * last, because one step applies it for the snippets of all owners.
 */
export function withEarlySteps(
  access: readonly RuleControl[],
  phased: readonly RuleControl[],
): readonly RuleControl[] {
  if (phased.length === 0) return access;
  const early = phased.filter(({ phase }) => phase === 'Early');
  const ofOwners = [...access, ...early.filter(({ stage }) => stage !== 'forward')];
  return [...byTrust(ofOwners), ...early.filter(({ stage }) => stage === 'forward')];
}

/**
 * `Late` steps follow the last ExternalAuth. They also follow the filters of policies without a phase, whose further call
 * of the service must not see their edits, and the mirrors of policies, which must not get a backend's secrets.
 *
 * @param borrowed the guards of other rules among `steps`.
 */
export function withLateSteps(
  steps: readonly RuleStep[],
  phased: readonly RuleControl[],
  borrowed: readonly RuleStep[],
): readonly RuleStep[] {
  const late = byTrust(phased.filter(({ phase }) => phase === 'Late'));
  if (late.length === 0) return steps;
  const position =
    steps.findLastIndex((step) => isExternalAuth(step) || isPolicyFilter(step) || borrowed.includes(step)) +
    1;
  const rest = steps.slice(position);
  return [
    ...steps.slice(0, position),
    ...rest.filter(isPolicyMirror),
    ...late,
    ...rest.filter((step) => !isPolicyMirror(step)),
  ];
}

/** A phase does not take a rewrite past the rewrites and request rules of a more trusted owner, which may deny the request. */
export function withTrustedRewritesFirst(steps: readonly RuleStep[]): readonly RuleStep[] {
  const isRewrite = (step: RuleStep): step is RuleControl => isControl(step) && step.stage === 'request';
  const ordered: RuleStep[] = [];
  for (const step of steps) {
    const position =
      isRewrite(step) && !step.phase
        ? ordered.findIndex((one) => isRewrite(one) && one.phase && isLessTrusted(one, step.owner))
        : -1;
    ordered.splice(position < 0 ? ordered.length : position, 0, step);
  }
  return ordered;
}

function byTrust(controls: readonly RuleControl[]): readonly RuleControl[] {
  return controls.toSorted((a, b) => TRUST_LEVELS.indexOf(b.owner) - TRUST_LEVELS.indexOf(a.owner));
}
