/**
 * Finds the pairs of steps whose order matters, but is not written in the manifests. The order follows from owners,
 * phases and kinds, so `validate` states it. An order that can admit a request or reveal a value is a warning.
 */
import { GATEWAY_NAMESPACE, isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import { headerEditsOf, identityVariableOf } from '../../control-plane/translation/snippet-headers.js';
import { identityHeadersOfLogin, lastMethodOf } from '../../controls/authentication/definition.js';
import { titleOf } from '../../controls/definitions.js';
import { headersRewrittenBy } from '../../controls/request-rewriter/config.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { FILTER_TITLES, type HttpFilter, modifiedHeaders } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { withServerBlocks } from '../../shared/ir/printed-snippets.js';
import {
  controlsOf,
  isControl,
  isExternalAuth,
  isInSnippetPolicy,
  isLessTrusted,
  isPolicyMirror,
  isPolicyRewrite,
  isRequestModifier,
  isTricksterFilter,
  restricts,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { someField } from '../../shared/util/some-field.js';

export type ControlOf = (key: string) => AccessControl | undefined;
export type Finding = readonly [severity: 'warning' | 'note', message: string];

interface Step extends RuleControl {
  readonly control: AccessControl;
  readonly title: string;
  /** See `isInSnippetPolicy`. */
  readonly hasSnippetBefore: boolean;
  /** The headers that it rewrites. Undefined if it can change more than headers. */
  readonly headers: readonly string[] | undefined;
}

export function orderNotes(rule: HttpRule, controlOf: ControlOf): readonly Finding[] {
  const all = stepsOf(rule);
  const steps = describedSteps(controlsOf(all), controlOf);
  const onRequest = steps.filter(
    ({ control }) => control.type !== 'filter' || control.hooks.includes('onRequest'),
  );
  const modifiersBefore = ({ key }: Step): readonly HttpFilter[] =>
    all
      .slice(
        0,
        all.findIndex((one) => isControl(one) && one.key === key),
      )
      .flatMap((one) => ('index' in one && isRequestModifier(one) ? (rule.filters[one.index] ?? []) : []));
  const stricter = [
    ...pairsOf(onRequest).flatMap(([first, second]) => amongChecks(first, second)),
    ...(all.some(isExternalAuth) ? limitsByUser(steps) : []),
  ];
  return [
    ...onRequest.flatMap((step) =>
      modifiersBefore(step).flatMap((modifier) => afterModifier(modifier, step)),
    ),
    ...pairsOf(onRequest).flatMap(([first, second]) => [
      ...beforeFilter(first, second),
      ...afterFilter(first, second),
      ...amongRewrites(first, second),
      ...withinTurn(first, second),
      ...beforeLessTrusted(first, second, steps),
      ...betweenSnippets(first, second, steps),
    ]),
    ...pairsOf(steps.filter(isTricksterFilter)).flatMap(([first, second]) => amongFilters(first, second)),
    // These orders only refuse more requests, or with another status. One note is enough to have the rule checked.
    ...stricter.slice(0, 1),
  ];
}

function describedSteps(steps: readonly RuleControl[], controlOf: ControlOf): readonly Step[] {
  const controls = steps.flatMap((step, index) => {
    const control = controlOf(step.key);
    const hasSnippetBefore = isInSnippetPolicy(steps, index);
    return control ? [{ ...step, hasSnippetBefore, control: withServerBlocks(control, controlOf) }] : [];
  });
  const proxyHeaders = controls.flatMap(({ control }) =>
    control.type === 'snippets' ? headerEditsOf(control, 'proxyHeaders').map(({ name }) => name) : [],
  );
  return controls.flatMap((step): Step | [] => {
    const { control } = step;
    if (control.type === 'snippet-proxy-headers')
      return proxyHeaders.length > 0 ? { ...step, title: 'proxy_set_header', headers: proxyHeaders } : [];
    // No user has written these.
    if (control.type === 'snippet-backend' || (control.type === 'rewriter' && isOfIngressClass(control)))
      return [];
    const headers = control.type === 'rewriter' ? headersRewrittenBy(control) : undefined;
    return { ...step, title: nameOf(control), headers };
  });
}

function pairsOf(steps: readonly Step[]): readonly (readonly [Step, Step])[] {
  return steps.flatMap((second, index) => steps.slice(0, index).map((first) => [first, second] as const));
}

type Keyed = Pick<AccessControl, 'key'>;

/** A filter's title has its name. The key of another control ends with its policy, or its entry in the configuration. */
function nameOf(control: AccessControl): string {
  if (control.type === 'filter') return titleOf(control);
  if (!isOfIngress(control)) return `${titleOf(control)} ${policyOf(control)}`;
  const owner = isOfIngressClass(control) ? 'the IngressClass' : 'the Ingress';
  return control.type === 'snippets' ? `the settings of ${owner}` : `the ${titleOf(control)} of ${owner}`;
}

function policyOf({ key }: Keyed): string {
  return key.split('/').slice(1, 3).join('/');
}

function isOfIngress(control: Keyed): boolean {
  return isImplied(parseNamespacedName(policyOf(control)));
}

function isOfIngressClass(control: Keyed): boolean {
  return policyOf(control).startsWith(`${GATEWAY_NAMESPACE}/`);
}

function overlap(a: readonly string[] | undefined, b: readonly string[] | undefined): boolean {
  return !a || !b || a.some((name) => b.some((other) => isSameName(name, other)));
}

const orderOf = (first: Step, second: Step): string => `runs ${first.title} before ${second.title}`;
export const note = (message: string): readonly Finding[] => [['note', message]];
export const warning = (message: string): readonly Finding[] => [['warning', message]];

/** Two steps of one kind, owner and phase. Annotations cannot be merged with a policy, so there is no edit to name. */
function byAge(first: Step, second: Step, edit: string): readonly Finding[] {
  return isOfIngress(first) || isOfIngress(second)
    ? note(`${orderOf(first, second)}, which sees its edits`)
    : warning(
        `${orderOf(first, second)}. Recreating or renaming one of their policies can reverse that order. ${edit}`,
      );
}

function afterModifier(modifier: HttpFilter, step: Step): readonly Finding[] {
  const headers = modifier.type === 'request-headers' ? modifiedHeaders(modifier) : undefined;
  if (!isPolicyRewrite(step) || !overlap(headers, step.headers)) return [];
  return warning(
    `runs ${step.title} after ${FILTER_TITLES[modifier.type]} and the filters that can refuse, so it has the last word. This can open access if such a filter relies on its edit. To run it first, set "phase: Early"`,
  );
}

function beforeFilter(first: Step, filter: Step): readonly Finding[] {
  if (!isTricksterFilter(filter) || filter.phase) return [];
  const order = orderOf(first, filter);
  if (isPolicyMirror(first))
    return note(
      `${order}, so the mirror gets no header that the filter sets. To mirror those, use "phase: Early"`,
    );
  return filter.isListed === true && first.owner === 'operator' && isPolicyRewrite(first)
    ? warning(
        `${order}, which sees its edits. This can open access if the filter checks the client's request. Attach the filter with a policy instead`,
      )
    : [];
}

function hooksOf({ control, isListed }: Step): readonly string[] {
  return control.type === 'filter' && isListed !== true ? control.hooks : [];
}

/** The filters of policies. Each hook runs in the same order, so the second has the last word on the response too. */
function amongFilters(first: Step, second: Step): readonly Finding[] {
  const shared = hooksOf(first).filter((hook) => hooksOf(second).includes(hook));
  if (shared.length === 0) return [];
  if (first.owner === second.owner && (first.phase === 'Early') === (second.phase === 'Early'))
    return first.policy === second.policy
      ? []
      : byAge(first, second, 'List both filters in one policy, or give the policies different phases');
  // A policy without a phase does not show that it follows a Late filter, or the Early one of a less trusted owner.
  const isImplicit = !second.phase && (first.phase === 'Late' || isLessTrusted(first, second.owner));
  return isImplicit
    ? warning(
        `${orderOf(first, second)} in ${shared.join(' and ')}, so the second sees and can override the edits of the first. This can open access. Set phase in the policy of the second`,
      )
    : [];
}

function afterFilter(filter: Step, rewrite: Step): readonly Finding[] {
  if (!isTricksterFilter(filter) || !isPolicyRewrite(rewrite) || rewrite.phase !== 'Late') return [];
  return filter.isListed === true || isLateAndLessTrusted(filter, rewrite)
    ? warning(
        `${orderOf(filter, rewrite)}. This can open access if the filter relies on that edit, or must not read what it deletes. Set "phase: Early" in the policy of the rewrite`,
      )
    : [];
}

function amongRewrites(first: Step, second: Step): readonly Finding[] {
  if (!canOverride(first, second)) return [];
  const isAlike =
    first.owner === second.owner && first.stage === second.stage && first.phase === second.phase;
  if (isAlike && first.owner !== 'operator')
    return byAge(first, second, 'Put both rewrites in one policy, or give the policies different phases');
  const phases = new Set([first.phase, second.phase]);
  const isImplicit = phases.has('Late') && (phases.has(undefined) || isLateAndLessTrusted(first, second));
  if (!isImplicit) return [];
  const edit =
    first.owner === 'operator' || isOfIngress(first)
      ? 'To run the second one first, set "phase: Early" in its policy'
      : 'Set "phase: Early" in the policy of the one that must run first';
  return warning(`${orderOf(first, second)}, which can override it. ${edit}`);
}

/** Whether these are the rewrites of two policies, and change the same part of a request. */
function canOverride(first: Step, second: Step): boolean {
  if (!isPolicyRewrite(first) || !isPolicyRewrite(second) || policyOf(first) === policyOf(second))
    return false;
  // `proxy_set_header` cannot override the other edits of a rewriter.
  const headersOf = ({ control, headers }: Step) =>
    control.type === 'rewriter' && (first.stage === 'forward' || second.stage === 'forward')
      ? headersRewrittenBy({ instructions: control.instructions.filter(([what]) => what === 'header') })
      : headers;
  return overlap(headersOf(first), headersOf(second));
}

/** `Late` edits are sorted by kind, and only then by owner. A route's filter thus precedes a Gateway's rewriter. */
function isLateAndLessTrusted(step: Step, than: Step): boolean {
  return step.phase === 'Late' && isLessTrusted(step, than.owner);
}

function withinTurn(first: Step, second: Step): readonly Finding[] {
  if (first.owner !== second.owner || first.stage !== 'access' || second.stage !== 'access') return [];
  if (second.control.type === 'snippets') return beforeSnippet(first, second);
  if (first.control.type !== 'authentication') return [];
  if (second.control.type === 'authentication') return amongLogins(first, second);
  if (second.control.type !== 'header-acl') return [];
  const identity = identityHeadersOfLogin(first.control);
  return second.control.deny.flatMap(({ name, patterns }) => {
    if (!overlap([name], identity)) return [];
    const order = `${orderOf(first, second)}, so it checks the verified value of ${name}`;
    return patterns.some((pattern) => MATCHES_EVERY_USER.test(pattern))
      ? warning(
          `${order}, and refuses every user. Remove that entry: the login already replaces a forged ${name}`,
        )
      : note(order);
  });
}

/** Patterns that consist of wildcards alone, such as `.+`, `^.*$`, `(?s).+` and `\S+`. */
const MATCHES_EVERY_USER = /^(?:\(\?[a-z]+\))?\^?\(?(?:(?:\.|\\[Sw])[*+]?)*(?:\.|\\[Sw])[*+]\)?\$?$/;

function beforeSnippet(first: Step, snippet: Step): readonly Finding[] {
  const { control } = first;
  if (control.type === 'snippets') return byAge(first, snippet, 'Put both snippets in one policy');
  if (control.type !== 'rate-limit' || policyOf(first) !== policyOf(snippet)) return [];
  const keys = control.keys.flatMap((key) => /^header:(.+)/.exec(key)?.[1] ?? []);
  const edit = headerEditsOf(snippet.control, 'inputHeaders').find(({ name }) => overlap([name], keys));
  return edit
    ? warning(
        `${orderOf(first, snippet)}, so that it precedes a login. It counts by the client's ${edit.name}, which a client can vary to avoid the limit. Use a key that the snippet does not set`,
      )
    : [];
}

function amongLogins(first: Step, second: Step): readonly Finding[] {
  const isAlike =
    first.hasSnippetBefore === second.hasSnippetBefore &&
    lastMethodOf(first.control) === lastMethodOf(second.control);
  if (isAlike)
    return byAge(first, second, 'Attach one of the logins to a more trusted owner, such as the Gateway');
  const order = `${orderOf(first, second)}. A client must pass both in this order`;
  const replaced = identityHeadersOfLogin(second.control);
  const name = identityHeadersOfLogin(first.control).find((one) => overlap([one], replaced));
  return name === undefined
    ? note(order)
    : warning(`${order}, and the second replaces ${name}. Give each login its own identity headers`);
}

function beforeLessTrusted(snippet: Step, check: Step, all: readonly Step[]): readonly Finding[] {
  const isBuiltIn = check.isSelfContained === true && isCheck(check);
  if (snippet.control.type !== 'snippets' || !isBuiltIn || !isLessTrusted(check, snippet.owner)) return [];
  const order = orderOf(snippet, check);
  const edit = 'Attach both to the same target';
  const variable = identityVariableOf(snippet.control, check.control);
  if (variable !== undefined)
    return warning(`${order}, so $${variable} is not a verified user. This can open access. ${edit}`);
  const readsRequest = (step: Step): boolean =>
    policyOf(step) === policyOf(snippet) &&
    (step.role === 'authenticator' || step.control.type === 'header-acl');
  if (!actsOnRequests(snippet) && !all.some(readsRequest)) return [];
  const message = `${order}: its own responses need no such check, and its policy does not see that login's user`;
  // A check that follows a snippet of its own owner is expected to follow the other snippets too.
  return check.hasSnippetBefore ? note(message) : warning(`${message}. This can open access. ${edit}`);
}

/** A login between two snippets: the variables of the first have no user, and those of the second have one. */
function betweenSnippets(login: Step, snippet: Step, all: readonly Step[]): readonly Finding[] {
  const isSnippet = ({ control }: Step): boolean => control.type === 'snippets';
  if (!isSnippet(snippet) || !all.slice(0, all.indexOf(login)).some(isSnippet)) return [];
  const variable = identityVariableOf(snippet.control, login.control);
  return variable === undefined
    ? []
    : note(`${orderOf(login, snippet)}, so $${variable} is the verified user`);
}

function actsOnRequests({ control }: Step): boolean {
  return someField(
    control,
    (field, value) =>
      field === 'inputHeaders' || (field === 'type' && (value === 'return' || value === 'rewrite')),
  );
}

function isCheck(step: Step): boolean {
  return (
    step.stage === 'access' &&
    restricts(step) &&
    !['waf', 'snippets', 'identity-removal'].includes(step.control.type)
  );
}

function amongChecks(first: Step, second: Step): readonly Finding[] {
  if (!isCheck(first) || first.isDetecting === true || second.isDetecting === true) return [];
  const isAwaited =
    isLessTrusted(first, second.owner) &&
    (second.control.type === 'snippets' ? actsOnRequests(second) : isCheck(second));
  return isAwaited || isSortedAhead(first, second)
    ? note(`${orderOf(first, second)}, so the requests that it refuses get its status`)
    : [];
}

/** Whether a list or limit precedes the snippet of its own policy, or a check of its owner's other policies. */
function isSortedAhead(list: Step, other: Step): boolean {
  if (list.owner !== other.owner || list.role === 'authenticator') return false;
  const { type } = other.control;
  if (policyOf(list) === policyOf(other)) return type === 'snippets';
  // An Ingress has a body limit by default.
  return isCheck(other) && type !== list.control.type && !(type === 'body-limit' && isOfIngress(other));
}

/** A limit by the user of a policy's login does not wait for ExternalAuth. */
function limitsByUser(steps: readonly Step[]): readonly Finding[] {
  const keys = steps.flatMap(({ control }) =>
    identityHeadersOfLogin(control).map((name) => `header:${name}`),
  );
  return steps.flatMap(({ control, title }) =>
    control.type === 'rate-limit' && overlap(control.keys, keys)
      ? note(`runs ${title} before ExternalAuth, so the requests that it refuses get its status`)
      : [],
  );
}
