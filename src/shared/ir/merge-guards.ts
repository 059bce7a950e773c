/**
 * A request whose path a backend may decode to that of other rules has to pass their guards too. Translation cannot
 * list every such combination, so the steps are ordered on demand, by the same function.
 */
import { type HttpFilter, modifiedHeaders, receivesHeader } from './http-filter.js';
import type { HttpRule } from './http.js';
import {
  controlsOf,
  isAdditionalRun,
  isControl,
  isPolicyRewrite,
  isTricksterFilter,
  restricts,
  type RuleControl,
  type RuleStep,
  stepsOf,
} from './request-order.js';
import { orderConflicts } from './order-conflicts.js';
import { orderSteps } from './order-steps.js';

/**
 * Returns `rule` with the guards of `others`, or `rule` itself if it has them all. Returns undefined if one of those guards
 * checks the result of its own rule's edits, which must not apply to this request.
 */
export function mergeGuards(
  rule: HttpRule,
  others: readonly HttpRule[],
  editedBy: EditedHeaders,
): HttpRule | undefined {
  const own = stepsOf(rule);
  const keys = new Set(rule.accessControls);
  const filters = [...rule.filters];
  const added: RuleStep[] = [];
  for (const path of others.flatMap(pathsOf)) {
    const isMissing = (step: RuleControl | HttpFilter): boolean =>
      step.type === 'control'
        ? restricts(step) && !isAdditionalRun(step) && !step.isHttpsOnly && !keys.has(step.key)
        : step.type === 'external-auth' && !filters.includes(step, rule.filters.length);
    const dependsOnEdit = (guard: RuleControl | HttpFilter, position: number): boolean =>
      isMissing(guard) && path.slice(0, position).some((step) => isLostEdit(step, guard, rule, editedBy));
    if (path.some(dependsOnEdit)) return undefined;
    for (const step of path.filter(isMissing)) {
      if (step.type === 'control') keys.add(step.key);
      added.push(step.type === 'control' ? step : { type: step.type, index: filters.push(step) - 1 });
    }
  }
  if (added.length === 0) return rule;
  const trustLevels = Object.fromEntries(
    [...others, rule].flatMap((one) => Object.entries(one.trustLevels ?? {})),
  );
  // An Early filter of a Gateway or ListenerSet keeps its place among the access controls.
  const isBorrowed = (step: RuleStep): boolean =>
    !isControl(step) || (isTricksterFilter(step) && (step.phase !== 'Early' || step.owner === 'route'));
  const isListed = (step: RuleStep): boolean =>
    isControl(step) ? step.isListed === true : step.type !== 'seal';
  const steps = orderSteps({
    controls: controlsOf([
      ...own.filter((step) => !isListed(step)),
      ...added.filter((step) => !isBorrowed(step)),
    ]),
    listed: own.filter(isListed),
    borrowed: added.filter(isBorrowed),
    skipsAuthenticator: Object.keys(trustLevels).length > 0,
  });
  const merged = { ...rule, steps, filters, trustLevels, accessControls: [...keys] };
  const isAmbiguous =
    addsEarlyEdit(merged, rule, others) || addsConflict(merged, [rule, ...others], editedBy);
  return isAmbiguous ? undefined : merged;
}

/** Whether a step has no safe position in the `merged` rule. Translation has checked the conflicts within each rule. */
function addsConflict(merged: HttpRule, rules: readonly HttpRule[], editedBy: EditedHeaders): boolean {
  return orderConflicts(stepsOf(merged)).some(({ step }) => {
    const headers = editedBy(step.key);
    if (headers?.length === 0) return false;
    const checked = rules.filter((rule) =>
      orderConflicts(stepsOf(rule)).some((one) => one.step.key === step.key),
    );
    if (checked.length === 0) return true;
    // A rewrite is harmless only for the services that translation has compared it with.
    const isUnchecked = (filter: HttpFilter): boolean =>
      filter.type === 'external-auth' &&
      !checked.some(({ filters }) => filters.includes(filter)) &&
      (headers?.some((name) => mayRead(filter, name)) ?? true);
    return isPolicyRewrite(step) && !restricts(step) && merged.filters.some(isUnchecked);
  });
}

/** Whether an added guard follows an Early step that does not precede it in its own rule, and so checks another request. */
function addsEarlyEdit(merged: HttpRule, rule: HttpRule, others: readonly HttpRule[]): boolean {
  const identify = (step: RuleControl | HttpFilter) => (step.type === 'control' ? step.key : step);
  const [order = []] = pathsOf({ ...merged, backends: [] });
  return others.flatMap(pathsOf).some((path) => {
    const own = path.map(identify);
    return path.some((guard, position) => {
      if (guard.type === 'control' && rule.accessControls?.includes(guard.key)) return false;
      const index = order.map(identify).indexOf(identify(guard));
      return order
        .slice(0, Math.max(index, 0))
        .some(
          (step) =>
            step.type === 'control' && step.phase === 'Early' && !own.slice(0, position).includes(step.key),
        );
    });
  });
}

/** The headers that a policy's rewrite changes. Undefined if they are unknown, or it changes more than headers. */
type EditedHeaders = (key: string) => readonly string[] | undefined;

/** Whether `guard`, once it is added to `rule`, no longer sees an edit by which it may decide. */
function isLostEdit(
  step: RuleControl | HttpFilter,
  guard: RuleControl | HttpFilter,
  { accessControls = [] }: HttpRule,
  editedBy: EditedHeaders,
): boolean {
  if (step.type !== 'control') return isSeenBy(guard, step);
  const isShared = accessControls.includes(step.key);
  if (isPolicyRewrite(step)) {
    if (isShared || restricts(step) || (!step.phase && !mayFollowRewrites(guard))) return false;
    return editedBy(step.key)?.some((name) => mayRead(guard, name)) ?? true;
  }
  // A filter that both rules have keeps its position, which is behind an added ExternalAuth.
  return (
    guard.type === 'external-auth' && isShared && [step.isListed, step.isListedBeforeAuth].includes(true)
  );
}

/** Whether a filter changes what a guard gets. That can state a requirement, such as a role or a protected path. */
export function isSeenBy(guard: RuleControl | HttpFilter, step: RuleControl | HttpFilter): boolean {
  if (step.type === 'rewrite') return true;
  return step.type === 'request-headers' && modifiedHeaders(step).some((name) => mayRead(guard, name));
}

function mayFollowRewrites(guard: RuleControl | HttpFilter): boolean {
  return guard.type !== 'control' || isTricksterFilter(guard);
}

function mayRead(guard: RuleControl | HttpFilter, name: string): boolean {
  return guard.type !== 'external-auth' || name === 'host' || receivesHeader(guard, name);
}

/** For each backendRef of a rule, the controls and filters that a request passes on its way there. */
export function pathsOf(rule: HttpRule): readonly (readonly (RuleControl | HttpFilter)[])[] {
  const own = stepsOf(rule).flatMap((step): readonly (RuleControl | HttpFilter)[] => {
    if (step.type === 'seal') return [];
    return isControl(step) ? [step] : rule.filters.slice(step.index, step.index + 1);
  });
  return rule.backends.length === 0 ? [own] : rule.backends.map(({ filters }) => [...own, ...filters]);
}
