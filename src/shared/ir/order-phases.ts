/** Places the steps of policies that set `phase`. Each runs once, on the result of the step before it. */
import {
  isControl,
  isExternalAuth,
  isPolicyFilter,
  isPolicyMirror,
  restricts,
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
  const early = phased.filter(({ phase }) => phase === 'Early');
  const ofOwners = [...access, ...early.filter(({ stage }) => stage !== 'forward')];
  // The snippets of other owners wait for the route's built-in checks, and a route's phase must not change that.
  const isSorted = ofOwners.some(({ phase, owner }) => phase && owner !== 'route');
  return [...(isSorted ? byTrust(ofOwners) : ofOwners), ...early.filter(({ stage }) => stage === 'forward')];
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

/** A phase does not take a rewrite past the request rules of the class, which may deny the request. */
export function withClassRulesFirst(steps: readonly RuleStep[]): readonly RuleStep[] {
  const isRewrite = (step: RuleStep): step is RuleControl => isControl(step) && step.stage === 'request';
  const position = steps.findIndex((step) => isRewrite(step) && step.phase);
  const rest = position < 0 ? [] : steps.slice(position);
  const ofClass = rest.filter((step) => isRewrite(step) && step.owner === 'operator');
  if (!ofClass.some(restricts)) return steps;
  return [...steps.slice(0, position), ...ofClass, ...rest.filter((step) => !ofClass.includes(step))];
}

function byTrust(controls: readonly RuleControl[]): readonly RuleControl[] {
  return controls.toSorted((a, b) => TRUST_LEVELS.indexOf(b.owner) - TRUST_LEVELS.indexOf(a.owner));
}
