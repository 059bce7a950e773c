/**
 * The order of everything that a rule does to a request before the cache. Translation stores the result of
 * {@link orderSteps} in each rule, and the engine runs that list.
 */
import type { HttpFilter } from './http-filter.js';

/**
 * When an access control runs. Within a stage, the class's controls come first, then those of each policy from the
 * Gateway to the rule, each in the order of `controls/definitions.ts`.
 * - `normalize`: first, so that no other control sees what it removes
 * - `errors`: before access is decided, because denied clients see error pages too
 * - `access`: denies or limits requests; a policy with such a control fails closed if it cannot be applied
 * - `filter`: TricksterFilters, which may deny requests too
 * - `dispatch`: mirrors or responds to allowed requests, except on rules that redirect
 * - `request`: rewrites allowed requests, unless the rule redirects them to the same host and path
 * - `response`: rewrites responses, except on rules that redirect
 * - `forward`: last, on the request as the backend gets it
 */
export const STAGES = [
  'normalize',
  'errors',
  'access',
  'filter',
  'dispatch',
  'request',
  'response',
  'forward',
] as const;
export type Stage = (typeof STAGES)[number];

/**
 * Who owns a step, from the least to the most trusted. A step never sees the credentials that an authenticator of a
 * higher level keeps from the backend.
 */
export const TRUST_LEVELS = ['route', 'listener-set', 'gateway', 'operator'] as const;
export type TrustLevel = (typeof TRUST_LEVELS)[number];

/**
 * What a control does, as far as its position depends on it.
 * - `check`: may deny a request, and changes nothing
 * - `limit`: a check that may count by identity, and then follows authentication
 * - `authenticator`: reads credentials, or decides about identity headers
 * - `router`: may send the request to another rule, which needs its credentials again
 * - `guard`: may deny and change a request
 * - `responder`: responds in place of the backend
 * - `edit`: denies nothing
 */
export type ControlRole = 'check' | 'limit' | 'authenticator' | 'router' | 'guard' | 'responder' | 'edit';

export type RuleStep = RuleControl | RuleFilter | Seal;

export interface RuleControl {
  readonly type: 'control';
  /** Key into `ProxyConfiguration.accessControls`. */
  readonly key: string;
  readonly owner: TrustLevel;
  readonly stage: Stage;
  readonly role: ControlRole;
  /** It shows its owner nothing of the request, and sends no content of its owner. */
  readonly isSelfContained?: boolean;
  /** An ExtensionRef names it among the rule's filters. */
  readonly isListed?: boolean;
  /** The rule lists this filter of a policy too, in front of an ExternalAuth that does not see its edits. */
  readonly isListedBeforeAuth?: boolean;
  /** It runs earlier than its stage says, to precede a step of a less trusted owner. */
  readonly isAdvanced?: boolean;
  /**
   * An additional, early run of a TricksterFilter. It hides what the filter removes, and with `verdict` it may also deny
   * or respond. All other edits are left to the filter's regular step, so the guards in between check the client's request.
   */
  readonly precheck?: 'verdict' | 'removals';
  /**
   * A limit by address precedes authentication, to slow down guessing. A limit by identity follows it, because a client
   * can send any identity header. A limit's keys change without its rules, so it has a step for each case.
   */
  readonly counts?: 'anonymous' | 'identified';
}

export interface RuleFilter {
  readonly type: HttpFilter['type'];
  /** Position in the rule's `filters`. */
  readonly index: number;
  /** A URLRewrite that keeps the path. */
  readonly isHostOnly?: boolean;
}

/** Removes the credentials that the backend must not get. No later step sees them. */
interface Seal {
  readonly type: 'seal';
}

const LISTED = 2;

/** The exceptions to the order in which filters are listed. Lower ranks run first. */
const RANKS: Readonly<Partial<Record<RuleStep['type'], number>>> = {
  trace: 0,
  // A preflight request carries no credentials.
  cors: 1,
  // A mirror gets the request that the other filters have allowed and changed.
  mirror: 3,
  // A redirect ends the request, which must not switch off the filters that are listed after it.
  redirect: 4,
  'response-headers': 5,
};

const rankOf = ({ type }: Pick<RuleStep, 'type'>): number => RANKS[type] ?? LISTED;

/** Puts the filters of a rule or a backendRef, as listed, in the order in which they run. */
export function orderFilters<F extends Pick<RuleStep, 'type'>>(listed: readonly F[]): readonly F[] {
  return listed.toSorted((a, b) => rankOf(a) - rankOf(b));
}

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

/** The steps of a rule, in the order in which they run. */
export function orderSteps({
  controls,
  listed,
  skipsAuthenticator,
  borrowed = [],
}: RuleParts): readonly RuleStep[] {
  const staged = STAGES.flatMap((stage) => controls.filter((control) => control.stage === stage));
  const access = staged.filter((control) => isBefore(control, 'filter'));
  const filters = orderFilters(listed);
  const own = filters.filter((step) => rankOf(step) >= LISTED);
  // A policy's TricksterFilter checks the request before the rule changes it.
  const [unmodified, modified] = splitAt(own, (step) => isRequestModifier(step) || isTricksterFilter(step));
  const steps: RuleStep[] = [
    ...access,
    ...withLateControls(
      [
        ...borrowed,
        ...insertAfter(unmodified, isExternalAuth, staged.filter(isTricksterFilter)),
        ...modified,
      ],
      staged.filter((control) => !isBefore(control, 'dispatch')),
    ),
  ];
  const hasCredentials = skipsAuthenticator === true || access.some(authenticates);
  const sealed = hasCredentials ? insertAfter(steps, needsCredentials, [{ type: 'seal' }]) : steps;
  return [...filters.filter((step) => rankOf(step) < LISTED), ...withTrustedFirst(withLimitsSplit(sealed))];
}

/**
 * The controls whose edits the rule's ExternalAuth does not see, although their author may expect it to: rewrites that
 * wait for a TricksterFilter, and filters of policies that the rule also lists before ExternalAuth.
 */
export function editsMissedByAuth(steps: readonly RuleStep[]): readonly RuleControl[] {
  const auth = steps.findIndex(isExternalAuth);
  if (auth < 0) return [];
  return controlsOf(steps).filter(
    (one) => one.isListedBeforeAuth === true || (isPolicyRewrite(one) && steps.indexOf(one) > auth),
  );
}

/** The keys of the policies' TricksterFilters whose edits the step at `position` does not see. */
export function filtersHiddenFrom(steps: readonly RuleStep[], position: number): readonly string[] {
  if (steps[position]?.type !== 'external-auth') return [];
  return controlsOf(steps.slice(0, position))
    .filter((one) => isTricksterFilter(one) && one.isListed !== true)
    .map(({ key }) => key);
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
  const isMirror = (step: RuleStep) => isControl(step) && step.stage === 'dispatch' && !restricts(step);
  return [...head, ...rest.filter(isMirror), ...rest.filter((step) => !isMirror(step))];
}

function withLimitsSplit(steps: readonly RuleStep[]): readonly RuleStep[] {
  if (!steps.some(authenticates)) return steps;
  const limits = steps.filter(isControl).filter(({ role }) => role === 'limit');
  const identified = limits.map((limit): RuleStep => ({ ...limit, counts: 'identified' }));
  const identifies = (step: RuleStep) => step.type === 'seal' || isExternalAuth(step);
  // A modifier could change the key, so only a limit that needs a later ExternalAuth counts after it.
  return splitAt(
    steps.map((step) => (isControl(step) && limits.includes(step) ? { ...step, counts: 'anonymous' } : step)),
    isRequestModifier,
  ).flatMap((part) => (part.some(identifies) ? insertAfter(part, identifies, identified) : part));
}

/**
 * Moves each guard in front of the first step through which a less trusted owner could read the request or respond.
 * It moves no further, so that a Gateway's filter still knows the user of a route's password or token.
 */
function withTrustedFirst(steps: readonly RuleStep[]): readonly RuleStep[] {
  const ordered: RuleStep[] = [];
  for (const step of steps) {
    if (!isControl(step) || !isBefore(step, 'dispatch')) {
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
    else ordered.splice(position, 0, { ...step, isAdvanced: true });
  }
  return ordered;
}

/** A filter overtakes only other filters. In front of any other step, it gets a precheck. */
function addFilter(ordered: RuleStep[], filter: RuleControl, readers: readonly RuleControl[]): void {
  const follows = (step: RuleStep) => mustFollow(step, filter.owner);
  const isLower = (step: RuleStep, stage: Stage): step is RuleControl =>
    isControl(step) && step.stage === stage && isLessTrusted(step, filter.owner);
  const [earlier] = splitAt(ordered, (step) => isLower(step, 'filter') && !step.precheck);
  ordered.splice(earlier.length, 0, filter);
  const [unchecked, checked] = splitAt(earlier, follows);
  if (checked.length > 0)
    ordered.splice(unchecked.length, 0, { ...filter, isAdvanced: true, precheck: 'verdict' });
  // An owner must not get at a value by denying the request with a built-in check.
  const check = unchecked.findIndex((step) => isLower(step, 'access'));
  if (check >= 0 && readers.some((reader) => isLessTrusted(reader, filter.owner)))
    ordered.splice(check, 0, { ...filter, isAdvanced: true, precheck: 'removals' });
}

/** An error page Service, and the response steps of TricksterFilters and snippets, run after a denial too. */
function readsDeniedRequests({ stage, role, isSelfContained }: RuleControl): boolean {
  return isSelfContained !== true && (stage === 'errors' || stage === 'filter' || role === 'router');
}

function isLessTrusted({ owner }: RuleControl, trusted: TrustLevel): boolean {
  return TRUST_LEVELS.indexOf(owner) < TRUST_LEVELS.indexOf(trusted);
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

/** The order for the response. TricksterFilters come early, so that they cannot read the tokens that authenticators add. */
export function orderResponseSteps(steps: readonly RuleStep[]): readonly RuleStep[] {
  const controls = controlsOf(steps);
  return [
    ...steps.filter((step) => rankOf(step) < LISTED),
    ...controls.filter(isTricksterFilter),
    ...controls.filter((control) => !isTricksterFilter(control)),
    ...steps.filter((step) => !isControl(step) && rankOf(step) >= LISTED),
  ];
}

/** The steps of any rule. One without controls stores no list, because its filters are the list. */
export function stepsOf(rule: {
  readonly steps?: readonly RuleStep[];
  readonly filters: readonly HttpFilter[];
}): readonly RuleStep[] {
  return (
    rule.steps ??
    rule.filters.map((filter, index) => ({
      type: filter.type,
      index,
      ...(filter.type === 'rewrite' && filter.hostname !== undefined && !filter.path && { isHostOnly: true }),
    }))
  );
}

/** Each control once. */
export function controlsOf(steps: readonly RuleStep[]): readonly RuleControl[] {
  return steps.filter(isControl).filter((control) => !isAdditionalRun(control));
}

export function isAdditionalRun({ counts, precheck }: RuleControl): boolean {
  return counts === 'identified' || precheck !== undefined;
}

export function isControl(step: RuleStep): step is RuleControl {
  return step.type === 'control';
}

export function isTricksterFilter(step: RuleStep): boolean {
  return isControl(step) && step.stage === 'filter';
}

/** Whether a step may keep a request from the backend. */
export function restricts(step: RuleStep): boolean {
  return isControl(step) ? step.role !== 'edit' : isExternalAuth(step);
}

export function authenticates(step: RuleStep): boolean {
  return isControl(step) ? step.role === 'authenticator' : isExternalAuth(step);
}

function needsCredentials(step: RuleStep): boolean {
  return isControl(step) && (step.role === 'authenticator' || step.role === 'router');
}

/** Whether a filter of the Gateway API changes the request. */
export function isRequestModifier({ type }: Pick<RuleStep, 'type'>): boolean {
  return type === 'request-headers' || type === 'rewrite';
}

/** Whether a control changes the requests that the access controls have allowed. */
export function isPolicyRewrite({ stage }: RuleControl): boolean {
  return stage === 'request' || stage === 'forward';
}

export function rewritesPath(step: RuleStep): boolean {
  return step.type === 'rewrite' && step.isHostOnly !== true;
}

export function isExternalAuth({ type }: RuleStep): boolean {
  return type === 'external-auth';
}

export function isBefore(control: RuleControl, stage: Stage): boolean {
  return STAGES.indexOf(control.stage) < STAGES.indexOf(stage);
}
