/**
 * Finds the pairs of steps whose order matters, but is not written in the manifests. The order follows from owners,
 * phases and kinds, so `validate` states it.
 */
import { identityHeadersOfLogin } from '../../controls/authentication/definition.js';
import { titleOf } from '../../controls/definitions.js';
import { headersRewrittenBy } from '../../controls/request-rewriter/config.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import { FILTER_TITLES, type HttpFilter, modifiedHeaders } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { withServerBlocks } from '../../shared/ir/printed-snippets.js';
import {
  controlsOf,
  isControl,
  isExternalAuth,
  isLessTrusted,
  isPolicyMirror,
  isPolicyRewrite,
  isRequestModifier,
  isTricksterFilter,
  restricts,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import type { BlockSettings } from '../../shared/ir/snippet.js';
import { someField } from '../../shared/util/some-field.js';

export type ControlOf = (key: string) => AccessControl | undefined;
export type Finding = readonly [severity: 'warning' | 'note', message: string];

interface Step extends RuleControl {
  readonly control: AccessControl;
  readonly title: string;
  /** The headers that it rewrites. Undefined if it can change more than headers. */
  readonly headers: readonly string[] | undefined;
}

export function orderNotes(rule: HttpRule, controlOf: ControlOf): readonly Finding[] {
  const all = stepsOf(rule);
  const controls = controlsOf(all).flatMap((step) => {
    const control = controlOf(step.key);
    return control ? [{ step, control: withServerBlocks(control, controlOf) }] : [];
  });
  const proxyHeaders = controls.flatMap(({ control }) =>
    control.type === 'snippets' ? proxyHeadersOf(control) : [],
  );
  const steps = controls.flatMap(({ step, control }): Step | [] => {
    if (control.type === 'filter' && !control.hooks.includes('onRequest')) return [];
    if (control.type === 'snippet-proxy-headers')
      return proxyHeaders.length > 0
        ? { ...step, control, title: 'proxy_set_header', headers: proxyHeaders }
        : [];
    if (control.type === 'snippet-backend') return [];
    const headers = control.type === 'rewriter' ? headersRewrittenBy(control) : undefined;
    return { ...step, control, title: nameOf(control), headers };
  });
  const hasService = all.some(isExternalAuth);
  return steps.flatMap((step, index) => {
    const earlier = steps.slice(0, index);
    const modifiers = all
      .slice(
        0,
        all.findIndex((one) => isControl(one) && one.key === step.key),
      )
      .flatMap((one) => ('index' in one && isRequestModifier(one) ? (rule.filters[one.index] ?? []) : []));
    return [
      ...modifiers.flatMap((modifier) => afterModifier(modifier, step)),
      ...earlier.flatMap((first) => [
        ...beforeFilter(first, step),
        ...afterFilter(first, step, hasService),
        ...amongRewrites(first, step),
        ...withinTurn(first, step),
        ...beforeLessTrusted(first, step, earlier),
      ]),
    ];
  });
}

/** A filter's title has its name. The key of another control ends with its policy, or its entry in the configuration. */
function nameOf(control: AccessControl): string {
  return control.type === 'filter' ? titleOf(control) : `${titleOf(control)} ${policyOf(control)}`;
}

function policyOf({ key }: Pick<AccessControl, 'key'>): string {
  return key.split('/').slice(1, 3).join('/');
}

function proxyHeadersOf(part: unknown): readonly string[] {
  if (typeof part !== 'object' || part === null) return [];
  const { proxyHeaders = [] }: BlockSettings = part;
  return [...proxyHeaders.map(({ name }) => name), ...Object.values(part).flatMap(proxyHeadersOf)];
}

function overlap(a: readonly string[] | undefined, b: readonly string[] | undefined): boolean {
  return !a || !b || a.some((name) => b.some((other) => isSameName(name, other)));
}

const orderOf = (first: Step, second: Step): string => `runs ${first.title} before ${second.title}`;
const note = (message: string): readonly Finding[] => [['note', message]];

function afterModifier(modifier: HttpFilter, step: Step): readonly Finding[] {
  const headers = modifier.type === 'request-headers' ? modifiedHeaders(modifier) : undefined;
  if (!isPolicyRewrite(step) || !overlap(headers, step.headers)) return [];
  return note(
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
  if (filter.isListed === true)
    return first.owner === 'operator' && isPolicyRewrite(first)
      ? note(`${order}, which sees its edits. This can open access if the filter checks the client's request`)
      : [];
  return isTricksterFilter(first) && first.phase === 'Late'
    ? note(
        `${order}, which sees its edits. Both are Late. This can open access if their order matters: make one Early in that case`,
      )
    : [];
}

/** @param hasService the rule has ExternalAuth. */
function afterFilter(filter: Step, rewrite: Step, hasService: boolean): readonly Finding[] {
  if (!isTricksterFilter(filter) || !isPolicyRewrite(rewrite)) return [];
  const waits =
    filter.isListed === true ? rewrite.phase === 'Late' || hasService : waitsForLessTrusted(filter, rewrite);
  return waits
    ? note(
        `${orderOf(filter, rewrite)}. This can open access if the filter relies on that edit: set "phase: Early" in that case`,
      )
    : [];
}

function amongRewrites(first: Step, second: Step): readonly Finding[] {
  if (!isPolicyRewrite(first) || !isPolicyRewrite(second) || policyOf(first) === policyOf(second)) return [];
  const isAlike =
    first.owner === second.owner && first.stage === second.stage && first.phase === second.phase;
  const isImplicit =
    isAlike || (!first.phase && second.phase === 'Late') || waitsForLessTrusted(first, second);
  return isImplicit && overlap(first.headers, second.headers)
    ? note(
        `${orderOf(first, second)}, which can override it. To choose their order, put both in one policy, or make one Early`,
      )
    : [];
}

/** `Late` edits run by their kind first, and only then by their owner. */
function waitsForLessTrusted(first: Step, second: Step): boolean {
  return first.phase === 'Late' && second.phase === 'Late' && isLessTrusted(first, second.owner);
}

function withinTurn(first: Step, second: Step): readonly Finding[] {
  if (first.owner !== second.owner || first.stage !== 'access' || second.stage !== 'access') return [];
  const order = orderOf(first, second);
  if (first.control.type === 'authentication' && second.control.type === 'authentication')
    return note(
      `${order}. A client must pass both in this order, and the second can replace the first's headers`,
    );
  if (second.control.type === 'snippets' && first.control.type === 'snippets')
    return note(`${order}, because its policy is newer. To choose their order, put both in one policy`);
  if (second.control.type === 'snippets' && policyOf(first) === policyOf(second))
    return note(`${order}, so that it precedes a login. It does not see the snippet's edits`);
  const denied = [first, second].flatMap(({ control }) =>
    control.type === 'header-acl' ? control.deny : [],
  );
  const identity = [first, second].flatMap(({ control }) => identityHeadersOfLogin(control));
  const name = identity.find((one) => denied.some((entry) => isSameName(entry.name, one)));
  if (name === undefined) return [];
  return first.control.type === 'header-acl'
    ? note(`${order}, so it does not check the verified value of ${name}. This can open access`)
    : note(`${order}, so it checks the verified value of ${name}, and not the client's`);
}

/** @param earlier the steps before `check`. */
function beforeLessTrusted(snippet: Step, check: Step, earlier: readonly Step[]): readonly Finding[] {
  const isBuiltIn = check.isSelfContained === true && restricts(check) && check.control.type !== 'waf';
  if (snippet.control.type !== 'snippets' || !isBuiltIn || !isLessTrusted(check, snippet.owner)) return [];
  const order = orderOf(snippet, check);
  const ofPolicy = earlier.filter((one) => one.stage === 'access' && policyOf(one) === policyOf(snippet));
  const variables = [
    ...(check.control.type === 'authentication' ? ['remote_user'] : []),
    ...identityHeadersOfLogin(check.control).map((name) => `http_${name.toLowerCase().replaceAll('-', '_')}`),
  ];
  // The directives for the backend and for the response run after the login.
  const beforeLogin = (field: string, value: unknown, variable: string): boolean =>
    /^(statements|inputHeaders|maps)$/.test(field) &&
    someField(value, (inner, name) => inner === 'variable' && name === variable);
  const read = variables.find((one) =>
    someField(snippet.control, (field, value) => beforeLogin(field, value, one)),
  );
  if (read !== undefined)
    return [
      [
        'warning',
        `${order}, so $${read} is not a verified user. This can open access. Move the snippet to a policy of the login's target`,
      ],
    ];
  const readsRequest = ({ role, control }: Step): boolean =>
    role === 'authenticator' || control.type === 'header-acl';
  const acts = (field: string, value: unknown): boolean =>
    field === 'inputHeaders' || (field === 'type' && (value === 'return' || value === 'rewrite'));
  return someField(snippet.control, acts) || ofPolicy.some(readsRequest)
    ? note(
        `${order}. This can open access: its own responses need no such check, and its policy does not see that login's user`,
      )
    : [];
}
