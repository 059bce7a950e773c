/**
 * The order of a rule's steps is one sort. Each owner has one turn: the class, the Gateway, the ListenerSet, the route.
 * The rule's filters follow as listed, and `Late` edits come after the last step that can refuse.
 */
import { sortedByRank } from '../util/collections/sorted-by-rank.js';
import {
  authenticates,
  isBefore,
  isControl,
  isExternalAuth,
  isInSnippetPolicy,
  isLessTrusted,
  isPolicyMirror,
  isRequestModifier,
  isTricksterFilter,
  orderFilters,
  precedesControls,
  restricts,
  type RuleControl,
  type RuleStep,
  STAGES,
  TRUST_LEVELS,
  type TrustLevel,
} from './request-order.js';

interface RuleParts {
  /** Those of the class and the policies. The controls of one owner and stage keep this order. */
  readonly controls: readonly RuleControl[];
  /** The rule's filters and ExtensionRefs, as listed. */
  readonly listed: readonly RuleStep[];
  /** The rule skips an authenticator of its host, whose credentials browsers send anyway. */
  readonly skipsAuthenticator?: boolean;
  /** The ExternalAuth filters and TricksterFilters of other rules. They precede the rule's own. */
  readonly borrowed?: readonly RuleStep[];
}

const [PREFLIGHT, SETUP, TURNS, MIRRORS, FILTERS] = [0, 1, 2, 3, 4];

/** The steps of a rule, in the order of the table in docs/concepts/choosing-settings.md. */
export function orderSteps({
  controls,
  listed,
  skipsAuthenticator = false,
  borrowed = [],
}: RuleParts): readonly RuleStep[] {
  const filters = orderFilters([...borrowed, ...listed]);
  const afterLast = (matches: (step: RuleStep) => boolean): number => filters.findLastIndex(matches) + 0.5;

  function rankOf(step: RuleStep): readonly number[] {
    if (precedesControls(step)) return [PREFLIGHT];
    if (!isControl(step) || filters.includes(step)) return [FILTERS, filters.indexOf(step)];
    const stage = STAGES.indexOf(step.stage);
    if (isBefore(step, 'access')) return [SETUP, stage];
    if (step.stage === 'access') return [TURNS, turnOf(step.owner), stage];
    // One step applies `proxy_set_header` for the snippets of all owners, so it waits for the last turn.
    if (step.phase === 'Early')
      return [TURNS, turnOf(step.stage === 'forward' ? 'route' : step.owner), stage];
    // A mirror gets no header that a later step sets, because that may be a secret for the backend.
    if (isPolicyMirror(step)) return [MIRRORS];
    const turn = isClassEdit(step) ? turnOfClassRules(controls) : undefined;
    if (turn !== undefined) return [TURNS, turn, stage];
    return [FILTERS, latePositionOf(step), stage, turnOf(step.owner)];
  }

  function latePositionOf(step: RuleControl): number {
    // A policy's filter can refuse too. It waits only for logins, so that no ExtensionRef can respond in its place.
    if (isTricksterFilter(step))
      return afterLast((one) => isExternalAuth(one) || (step.owner === 'route' && borrowed.includes(one)));
    // A class has no `phase` with which to choose. It gets the client's request, and ExternalAuth checks the result.
    const first = isClassEdit(step)
      ? filters.findIndex((one) => isExternalAuth(one) || isRequestModifier(one))
      : -1;
    return Math.min(afterLast(restricts), first < 0 ? Infinity : first - 0.5);
  }

  const sorted = sortedByRank([...controls, ...filters], rankOf);
  return withLoginSteps(withSnippetsWaiting(sorted), skipsAuthenticator);
}

/**
 * A snippet can respond, and can decide by the user. Its policy therefore waits for the built-in checks that directly
 * follow it, which show their less trusted owners nothing.
 */
function withSnippetsWaiting(steps: readonly RuleStep[]): readonly RuleStep[] {
  const ordered: RuleStep[] = [];
  for (const step of steps) {
    const waits = (other: RuleStep, index: number): boolean =>
      isControl(step) &&
      step.isSelfContained === true &&
      isControl(other) &&
      isLessTrusted(step, other.owner) &&
      isInSnippetPolicy(ordered, index);
    ordered.splice(ordered.findLastIndex((other, index) => !waits(other, index)) + 1, 0, step);
  }
  return ordered;
}

function turnOf(owner: TrustLevel): number {
  return -TRUST_LEVELS.indexOf(owner);
}

function isClassEdit({ owner, stage }: RuleControl): boolean {
  return owner === 'operator' && stage === 'request';
}

/** The request rules of a class check the client's request, so they precede the first `Early` rewrite. */
function turnOfClassRules(controls: readonly RuleControl[]): number | undefined {
  const early = controls.filter(({ stage, phase }) => stage === 'request' && phase === 'Early');
  return early.length > 0 && controls.some((one) => isClassEdit(one) && restricts(one))
    ? Math.min(...early.map(({ owner }) => turnOf(owner)))
    : undefined;
}

/**
 * Adds what follows the logins. Credentials are removed after the last step that needs them, and each rate limit gets
 * its steps for keys that are an identity (see `RuleControl.counts`).
 */
function withLoginSteps(steps: readonly RuleStep[], skipsAuthenticator: boolean): readonly RuleStep[] {
  const isLogin = (step: RuleStep): boolean => isControl(step) && authenticates(step);
  const hasLogin = steps.some(isLogin);
  // A limit by identity follows the last login, and the snippets of its own and of more trusted owners.
  const lastStepBeforeLimitOf = (owner: TrustLevel): number =>
    steps.findLastIndex(
      (step) => isLogin(step) || (isControl(step) && step.role === 'router' && !isLessTrusted(step, owner)),
    );
  const limits = steps.some(authenticates)
    ? steps.filter(isControl).filter(({ role }) => role === 'limit')
    : [];
  const all = steps.flatMap((step, index): readonly RuleStep[] => [
    isControl(step) && limits.includes(step) ? { ...step, counts: 'anonymous' } : step,
    ...limits
      .filter(({ owner }) => isExternalAuth(step) || (hasLogin && index === lastStepBeforeLimitOf(owner)))
      .map((limit): RuleStep => ({ ...limit, counts: 'identified' })),
  ]);
  if (!hasLogin && !skipsAuthenticator) return all;
  const last = all.findLastIndex((step) => precedesControls(step) || needsCredentials(step));
  return all.toSpliced(last + 1, 0, { type: 'seal' });
}

function needsCredentials(step: RuleStep): boolean {
  return isControl(step) && (step.role === 'authenticator' || step.role === 'router');
}
