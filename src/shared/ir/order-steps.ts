import { amongGuards, withLimitsSplit, withTrustedFirst } from './order-exceptions.js';
import { withClassRulesFirst, withEarlySteps, withLateSteps } from './order-phases.js';
import {
  authenticates,
  isControl,
  orderFilters,
  precedesControls,
  restricts,
  type RuleControl,
  type RuleStep,
  type Stage,
  STAGES,
} from './request-order.js';

interface RuleParts {
  /** Those of the class and the policies. Within a stage, they keep this order. */
  readonly controls: readonly RuleControl[];
  /** The rule's filters and ExtensionRefs, as listed. */
  readonly listed: readonly RuleStep[];
  /** The rule skips an authenticator of its host, whose credentials browsers send anyway. */
  readonly skipsAuthenticator?: boolean;
  /** The ExternalAuth filters and TricksterFilters of other rules. They precede the rule's own. */
  readonly borrowed?: readonly RuleStep[];
}

/** The steps of a rule, in the order of the table in docs/concepts/choosing-settings.md. */
export function orderSteps({
  controls,
  listed,
  skipsAuthenticator = false,
  borrowed = [],
}: RuleParts): readonly RuleStep[] {
  const inStages = (...stages: Stage[]): readonly RuleControl[] =>
    stages.flatMap((stage) => controls.filter((control) => control.stage === stage && !control.phase));
  const phased = STAGES.flatMap((stage) =>
    controls.filter((control) => control.stage === stage && control.phase),
  );
  const filters = orderFilters(listed);

  const preflight = filters.filter(precedesControls);
  const access = withSeal(
    [...inStages('normalize', 'errors'), ...withEarlySteps(inStages('access'), phased)],
    skipsAuthenticator,
  );
  const policyFilters = inStages('filter');
  const policySettings = inStages('dispatch', 'request', 'response', 'forward');
  const ruleFilters = filters.filter((step) => !precedesControls(step));

  const afterAccess = [...borrowed, ...ruleFilters].some(restricts)
    ? amongGuards({ policyFilters, policySettings, ruleFilters, borrowed })
    : [...policyFilters, ...policySettings, ...ruleFilters];
  const all = [...access, ...withLateSteps(afterAccess, phased, borrowed)];
  return [...preflight, ...withClassRulesFirst(withTrustedFirst(withLimitsSplit(all)))];
}

/** Credentials are removed after the last step that needs them. */
function withSeal(access: readonly RuleStep[], skipsAuthenticator: boolean): readonly RuleStep[] {
  if (!skipsAuthenticator && !access.some(authenticates)) return access;
  return access.toSpliced(access.findLastIndex(needsCredentials) + 1, 0, { type: 'seal' });
}

function needsCredentials(step: RuleStep): boolean {
  return isControl(step) && (step.role === 'authenticator' || step.role === 'router');
}
