/** Where a rule departs from the usual order of steps. docs/reference/step-order.md describes each case. */
import {
  authenticates,
  isBefore,
  isControl,
  isExternalAuth,
  isLessTrusted,
  isPolicyMirror,
  isRequestModifier,
  isTricksterFilter,
  restricts,
  rewritesPath,
  type RuleControl,
  type RuleStep,
  type Stage,
  type TrustLevel,
} from './request-order.js';

interface LaterSteps {
  readonly policyFilters: readonly RuleControl[];
  readonly policySettings: readonly RuleControl[];
  readonly ruleFilters: readonly RuleStep[];
  readonly borrowed: readonly RuleStep[];
}

/** Places the steps of policies among the filters of a rule that lists ExternalAuth or a TricksterFilter. */
export function amongGuards({
  policyFilters,
  policySettings,
  ruleFilters,
  borrowed,
}: LaterSteps): readonly RuleStep[] {
  // A policy's TricksterFilter checks the request before the rule changes it.
  const [unmodified, modified] = splitAt(
    ruleFilters,
    (step) => isRequestModifier(step) || isTricksterFilter(step),
  );
  return withLateControls(
    [...borrowed, ...insertAfter(unmodified, isExternalAuth, policyFilters), ...modified],
    policySettings,
  );
}

/** The rewrites of policies precede the rule's filters, unless a TricksterFilter still has to check the request. */
function withLateControls(filters: readonly RuleStep[], late: readonly RuleControl[]): readonly RuleStep[] {
  const responders = filters.some(isExternalAuth) ? late.filter(({ role }) => role === 'responder') : [];
  const others = late.filter((control) => !responders.includes(control));
  if (!filters.some(isTricksterFilter)) return [...others, ...insertAfter(filters, restricts, responders)];
  const [head, tail] = splitAt(filters, rewritesPath);
  if (!tail.some(restricts))
    return withMirrorsFirst(insertAfter(filters, restricts, [...others, ...responders]));
  return withMirrorsFirst([
    ...head,
    ...late.filter(({ role }) => role !== 'responder'),
    ...insertAfter(
      tail,
      restricts,
      late.filter(({ role }) => role === 'responder'),
    ),
  ]);
}

/** A policy's mirror gets no header that is set after its step. The rule's filters may set secrets for its backends. */
function withMirrorsFirst(steps: readonly RuleStep[]): readonly RuleStep[] {
  const [head, rest] = splitAt(steps, (step) => step.type === 'request-headers');
  return [...head, ...rest.filter(isPolicyMirror), ...rest.filter((step) => !isPolicyMirror(step))];
}

/** See `RuleControl.counts`. */
export function withLimitsSplit(steps: readonly RuleStep[]): readonly RuleStep[] {
  if (!steps.some(authenticates)) return steps;
  const limits = steps.filter(isControl).filter(({ role }) => role === 'limit');
  const identified = limits.map((limit): RuleStep => ({ ...limit, counts: 'identified' }));
  const identifies = (step: RuleStep) => step.type === 'seal' || isExternalAuth(step);
  // A modifier could change the key, and an Early step could respond. Only a limit that needs a later ExternalAuth waits.
  const [unmodified, modified] = splitAt(
    steps.map((step) => (isControl(step) && limits.includes(step) ? { ...step, counts: 'anonymous' } : step)),
    isRequestModifier,
  );
  const seal = unmodified.findIndex(({ type }) => type === 'seal');
  const isEarly = (step: RuleStep) =>
    isControl(step) && step.phase === 'Early' && unmodified.indexOf(step) > seal;
  return [...splitAt(unmodified, isEarly), modified].flatMap((part) =>
    part.some(identifies) ? insertAfter(part, identifies, identified) : part,
  );
}

/**
 * Moves each guard in front of the first step through which a less trusted owner could read the request or respond.
 * It moves no further, so that a Gateway's filter still knows the user of a route's password or token.
 */
export function withTrustedFirst(steps: readonly RuleStep[]): readonly RuleStep[] {
  const ordered: RuleStep[] = [];
  for (const step of steps) {
    if (!isControl(step) || !isBefore(step, 'dispatch') || step.phase) {
      ordered.push(step);
      continue;
    }
    if (isTricksterFilter(step)) {
      addFilter(ordered, step, steps.filter(isControl).filter(readsDeniedRequests));
      continue;
    }
    const earliest = step.counts === 'identified' ? ordered.findLastIndex(authenticates) + 1 : 0;
    const position = ordered.findIndex((other, index) => index >= earliest && mustFollow(other, step.owner));
    if (position < 0) ordered.push(step);
    else ordered.splice(position, 0, step);
  }
  return ordered;
}

/** A filter overtakes only other filters and steps with a phase. In front of any other step, it gets a precheck. */
function addFilter(ordered: RuleStep[], filter: RuleControl, readers: readonly RuleControl[]): void {
  const follows = (step: RuleStep) => mustFollow(step, filter.owner);
  const isLower = (step: RuleStep, stage: Stage): step is RuleControl =>
    isControl(step) && step.stage === stage && isLessTrusted(step, filter.owner);
  const [earlier] = splitAt(
    ordered,
    (step) =>
      isControl(step) &&
      isLessTrusted(step, filter.owner) &&
      !step.precheck &&
      (isTricksterFilter(step) || step.phase !== undefined),
  );
  ordered.splice(earlier.length, 0, filter);
  const [unchecked, checked] = splitAt(earlier, follows);
  if (checked.length > 0) ordered.splice(unchecked.length, 0, { ...filter, precheck: 'verdict' });
  // An owner must not get at a value by denying the request with a built-in check.
  const check = unchecked.findIndex((step) => isLower(step, 'access'));
  if (check >= 0 && readers.some((reader) => isLessTrusted(reader, filter.owner)))
    ordered.splice(check, 0, { ...filter, precheck: 'removals' });
}

/** An error page Service, and the response steps of TricksterFilters and snippets, run after a denial too. */
function readsDeniedRequests({ stage, role, isSelfContained }: RuleControl): boolean {
  return isSelfContained !== true && (stage === 'errors' || stage === 'filter' || role === 'router');
}

function mustFollow(step: RuleStep, trusted: TrustLevel): boolean {
  if (!isControl(step)) return step.type !== 'seal' && trusted !== 'route';
  return isLessTrusted(step, trusted) && !isBefore(step, 'access') && step.isSelfContained !== true;
}

/** The second part begins with the first step that matches. */
function splitAt(
  steps: readonly RuleStep[],
  matches: (step: RuleStep) => boolean,
): readonly [readonly RuleStep[], readonly RuleStep[]] {
  const index = steps.findIndex(matches);
  return index < 0 ? [steps, []] : [steps.slice(0, index), steps.slice(index)];
}

/** Inserts at the start if no step matches. */
function insertAfter(
  steps: readonly RuleStep[],
  matches: (step: RuleStep) => boolean,
  added: readonly RuleStep[],
): readonly RuleStep[] {
  return steps.toSpliced(steps.findLastIndex(matches) + 1, 0, ...added);
}
