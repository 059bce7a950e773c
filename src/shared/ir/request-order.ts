/**
 * The order of everything that a rule does to a request before the cache. Translation stores the result of
 * `orderSteps` in each rule, and the engine runs that list.
 */
import type { HttpFilter } from './http-filter.js';

/**
 * The kinds of controls, which `orderSteps` places. Controls of one stage and owner run in the order of
 * `controls/definitions.ts`.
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

/** Where a policy places its filters and rewrites: in its owner's turn, or after the steps that can refuse. */
export type Phase = 'Early' | 'Late';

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
  /** It has the position of a control that denies requests, but only records them. */
  readonly isDetecting?: boolean;
  /** It redirects every request, and not just to the same URL over HTTPS. */
  readonly alwaysRedirects?: boolean;
  /** It redirects some requests, and has no access restriction. */
  readonly onlyRedirects?: boolean;
  /** Such a snippet runs for another spelling of its path, where its redirects do not apply. */
  readonly ignoresRedirects?: boolean;
  /** An ExtensionRef names it among the rule's filters. */
  readonly isListed?: boolean;
  /** The rule lists this filter of a policy too, in front of an ExternalAuth. It runs only for the policy. */
  readonly isListedBeforeAuth?: boolean;
  /** The policy that attaches a TricksterFilter. Set only if another policy of the same owner attaches one too. */
  readonly policy?: string;
  /** The login of a redirect, which clients skip over plain HTTP. */
  readonly isHttpsOnly?: true;
  /** Its policy has chosen its position. Otherwise that is `Late`, provided that `orderConflicts` finds it safe. */
  readonly phase?: Phase;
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

/** Tracing and CORS. */
export function precedesControls(step: RuleStep): boolean {
  return rankOf(step) < LISTED;
}

/** Puts the filters of a rule or a backendRef, as listed, in the order in which they run. */
export function orderFilters<F extends Pick<RuleStep, 'type'>>(listed: readonly F[]): readonly F[] {
  return listed.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** The order for the response. TricksterFilters come early, so that they cannot read the tokens that authenticators add. */
export function orderResponseSteps(steps: readonly RuleStep[]): readonly RuleStep[] {
  const controls = controlsOf(steps);
  return [
    ...steps.filter(precedesControls),
    ...controls.filter(isTricksterFilter),
    ...controls.filter((control) => !isTricksterFilter(control)),
    ...steps.filter((step) => !isControl(step) && !precedesControls(step)),
  ];
}

/** The steps of any rule. One without controls stores no list, because its filters are the list. */
export function stepsOf(rule: {
  readonly steps?: readonly RuleStep[];
  readonly filters: readonly HttpFilter[];
}): readonly RuleStep[] {
  return rule.steps ?? rule.filters.map(({ type }, index) => ({ type, index }));
}

/** Each control once. */
export function controlsOf(steps: readonly RuleStep[]): readonly RuleControl[] {
  return steps.filter(isControl).filter((control) => !isAdditionalRun(control));
}

export function isAdditionalRun({ counts }: RuleControl): boolean {
  return counts === 'identified';
}

export function isControl(step: RuleStep): step is RuleControl {
  return step.type === 'control';
}

export function isTricksterFilter(step: RuleStep): boolean {
  return isControl(step) && step.stage === 'filter';
}

export function isPolicyMirror(step: RuleStep): boolean {
  return isControl(step) && step.stage === 'dispatch' && !restricts(step);
}

/** Whether a step is a snippet, or an access control of a snippet's policy. Those policies are the last of their owner. */
export function isInSnippetPolicy(steps: readonly RuleStep[], index: number): boolean {
  const step = steps[index];
  if (!step || !isControl(step) || step.stage !== 'access') return false;
  return controlsOf(steps.slice(0, index + 1)).some(
    ({ role, owner }) => role === 'router' && owner === step.owner,
  );
}

export function isLessTrusted({ owner }: RuleControl, trusted: TrustLevel): boolean {
  return TRUST_LEVELS.indexOf(owner) < TRUST_LEVELS.indexOf(trusted);
}

/** Whether a step may keep a request from the backend. */
export function restricts(step: RuleStep): boolean {
  return isControl(step) ? step.role !== 'edit' : isExternalAuth(step);
}

export function authenticates(step: RuleStep): boolean {
  return isControl(step) ? step.role === 'authenticator' : isExternalAuth(step);
}

/** Whether a filter of the Gateway API changes the request. */
export function isRequestModifier({ type }: Pick<RuleStep, 'type'>): boolean {
  return type === 'request-headers' || type === 'rewrite';
}

/** Whether a control changes the requests that the access controls have allowed. */
export function isPolicyRewrite({ stage }: RuleControl): boolean {
  return stage === 'request' || stage === 'forward';
}

export function isExternalAuth({ type }: RuleStep): boolean {
  return type === 'external-auth';
}

export function isBefore(control: RuleControl, stage: Stage): boolean {
  return STAGES.indexOf(control.stage) < STAGES.indexOf(stage);
}
