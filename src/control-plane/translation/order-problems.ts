/** Finds the steps of a rule that have no safe position, and names the edit that gives them one. The rule fails closed. */
import { titleOf } from '../../controls/definitions.js';
import { headersRewrittenBy } from '../../controls/request-rewriter/config.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import { type ExternalAuth, receivesAnySpelling } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { type OrderConflict, orderConflicts } from '../../shared/ir/order-conflicts.js';
import {
  controlsOf,
  isInSnippetPolicy,
  isLessTrusted,
  isPolicyRewrite,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { isRecord } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { HeaderEditor } from '../graph/policies/route-cache-settings.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import { headerEditsOf, identityVariableOf } from './snippet-headers.js';

/** A control of a rule, and the policy that attaches it unless the rule lists it. */
export interface AttachedControl {
  readonly control: AccessControl;
  readonly policy?: TricksterTrafficNode;
}

interface Problem {
  readonly message: string;
  /** The policy to edit, unless that is the route. */
  readonly policy?: ObjectRef;
}

export interface OrderProblem extends Problem {
  /** The index of the rule. */
  readonly rule: number;
}

const CHOICE = `"phase: Early" to have ExternalAuth check the edited request, or "phase: Late" to have it check the client's request`;
const TRUST_CHOICE = `"phase: Early" to run it before all steps of less trusted owners, whose guards then see its edits instead of the client's URL and headers, or "phase: Late" to give it their identity without guarding against them`;

/** The problems of a rule's TricksterFilters and traffic policies. */
export function stepProblems(rule: HttpRule, attached: readonly AttachedControl[]): readonly OrderProblem[] {
  const services = rule.filters.filter((filter) => filter.type === 'external-auth');
  const steps = controlsOf(stepsOf(rule));
  return [
    ...orderConflicts(stepsOf(rule)).flatMap((conflict) =>
      problemsOf(
        conflict,
        attached,
        (name) => isShared(name, services) || isUsedByLateStep(name, steps, attached),
      ),
    ),
    ...identityProblems(steps, attached),
    ...(services.length > 0 ? proxyPassProblems(attached) : []),
  ].map((problem) => ({ ...problem, rule: rule.index }));
}

/** Whether another step of the rule may read or set this header. */
type HeaderTest = (name: string) => boolean;

function problemsOf(
  { kind, step }: OrderConflict,
  attached: readonly AttachedControl[],
  isUsed: HeaderTest,
): readonly Problem[] {
  const { control, policy } = attachedAs(step, attached);
  if (control?.type === 'snippet-proxy-headers') return proxyHeaderProblems(attached, isUsed);
  if (!control || !isSignificant(control, isUsed)) return [];
  const title = control.type === 'rewriter' ? 'requestRewriter' : titleOf(control);
  if (!policy)
    return [
      {
        message: `${title} is listed before ExternalAuth. List it after ExternalAuth to give it the identity, or move it to a TricksterTrafficPolicy with "phase: Early" to have its edits checked`,
      },
    ];
  return kind === 'unchecked-edit'
    ? [toSet(policy, eitherSide(title), CHOICE)]
    : [toSet(policy, `${title} may run before or after the steps of less trusted owners`, TRUST_CHOICE)];
}

function attachedAs({ key }: RuleControl, attached: readonly AttachedControl[]): Partial<AttachedControl> {
  return attached.find(({ control }) => control.key === key) ?? {};
}

const eitherSide = (edit: string): string => `${edit} may run before or after ExternalAuth`;

/** Whether the position of a filter or rewrite can change a result. */
function isSignificant(control: AccessControl, isUsed: HeaderTest): boolean {
  if (control.type === 'filter') return control.hooks.includes('onRequest');
  if (control.type !== 'rewriter') return control.type === 'rewrite-target';
  return headersRewrittenBy(control)?.some(isUsed) ?? true;
}

/** Whether one of the services receives or may set this header. */
function isShared(name: string, services: readonly ExternalAuth[]): boolean {
  return services.some(
    (service) =>
      service.protocol === 'grpc' ||
      receivesAnySpelling(service, name) ||
      ['host', ...service.allowedResponseHeaders].some((one) => isSameName(one, name)),
  );
}

/** An edit that follows ExternalAuth also follows the filters after it, and can override a `Late` rewrite. */
function isUsedByLateStep(
  name: string,
  steps: readonly RuleControl[],
  attached: readonly AttachedControl[],
): boolean {
  return steps.some((step) => {
    const { control } = attachedAs(step, attached);
    if (control?.type === 'filter') return step.phase !== 'Early' && control.hooks.includes('onRequest');
    if (step.phase !== 'Late' || !isPolicyRewrite(step) || control?.type === 'rewrite-target') return false;
    const names =
      control?.type === 'rewriter'
        ? headersRewrittenBy(control)
        : proxyHeadersOf(attached).map((one) => one.name);
    return names?.some((one) => isSameName(one, name)) ?? true;
  });
}

/**
 * A snippet waits only for the built-in logins that directly follow it. If another step comes in between, a ban of a
 * user would no longer match, so a less trusted owner could turn it off.
 */
function identityProblems(
  steps: readonly RuleControl[],
  attached: readonly AttachedControl[],
): readonly Problem[] {
  return steps.flatMap((snippet, position) => {
    const { control, policy } = snippet.role === 'router' ? attachedAs(snippet, attached) : {};
    if (!policy || control?.type !== 'snippets') return [];
    return steps.flatMap((login, index) => {
      const isAwaited =
        index > position && login.isSelfContained === true && isLessTrusted(login, snippet.owner);
      // A login in a snippet's policy follows all more trusted snippets, whatever else the rule has.
      if (!isAwaited || isInSnippetPolicy(steps, index)) return [];
      const check = attachedAs(login, attached).control;
      const variable = check && identityVariableOf(policy.settings.nginx, check);
      if (variable === undefined) return [];
      return {
        policy: policy.ref,
        message: `the snippet of TricksterTrafficPolicy ${policy.id} reads $${variable} before the login of a less trusted owner has verified it. Attach the snippet and the login to the same target, or remove the header ACL, service, snippet or Early edit that runs between them`,
      };
    });
  });
}

function proxyHeadersOf(attached: readonly AttachedControl[]) {
  return snippetsWith(attached, setsProxyHeaders).flatMap(({ settings }) =>
    headerEditsOf(settings.nginx, 'proxyHeaders'),
  );
}

/** One step applies `proxy_set_header` for all policies. It has no phase unless they agree. */
function proxyHeaderProblems(attached: readonly AttachedControl[], isUsed: HeaderTest): readonly Problem[] {
  // A variable may depend on the service's response.
  const isSignificantEdit = proxyHeadersOf(attached).some(
    ({ name, value }) => isUsed(name) || value.some((part) => typeof part !== 'string'),
  );
  const setters = isSignificantEdit ? snippetsWith(attached, setsProxyHeaders) : [];
  const unset = setters.filter(({ settings }) => !settings.phase);
  const setting = unset.length > 0 ? CHOICE : 'the same phase as in the other policies that use it';
  return [
    ...(unset.length > 0 ? unset : setters).map((one) => toSet(one, eitherSide('proxy_set_header'), setting)),
    ...snippetsWith(attached, setsHeaderVariable).map(({ id, ref }) => ({
      policy: ref,
      message: `ExternalAuth would not check $best_http_host or $pass_access_scheme. In TricksterTrafficPolicy ${id}, use proxy_set_header instead, and set ${CHOICE}`,
    })),
  ];
}

/** The headers for `proxy_pass` are set after all steps, so only `Late` describes them. */
function proxyPassProblems(attached: readonly AttachedControl[]): readonly Problem[] {
  return snippetsWith(attached, setsProxyHeaders)
    .filter(({ settings }) => settings.phase !== 'Late' && someField(settings.nginx, hasProxyPass))
    .map((policy) =>
      toSet(
        policy,
        'ExternalAuth would not check proxy_set_header beside proxy_pass',
        '"phase: Late" to keep those headers from it, or set them in a RequestHeaderModifier before ExternalAuth to have them checked',
      ),
    );
}

/** The `requestHeaders` of cache policies have no phase. They apply last, so they must leave alone what a service checks. */
export function cacheHeaderProblems(
  rule: HttpRule,
  policies: readonly CachePolicy[],
  editors: readonly HeaderEditor[],
): readonly OrderProblem[] {
  const checked = rule.backends.flatMap(({ filters, policy = rule.policy }) => {
    const edits = policies.find(({ key }) => key === policy)?.requestHeaders ?? [];
    const services = [...rule.filters, ...filters].filter((filter) => filter.type === 'external-auth');
    return edits.filter(({ name }) => services.some((service) => receivesAnySpelling(service, name)));
  });
  return editors.flatMap(({ policy, headers }) => {
    const names = headers.filter((name) => checked.some((edit) => isSameName(edit.name, name)));
    if (names.length === 0) return [];
    const message = `requestHeaders of TricksterCachePolicy ${policy.namespace}/${policy.name} changes ${names.join(', ')} after ExternalAuth has checked it. Move that edit to a RequestHeaderModifier of the rule: before ExternalAuth to have it checked, or after it if it is for the backend alone`;
    return { rule: rule.index, policy, message };
  });
}

function toSet({ id, ref }: TricksterTrafficNode, cause: string, setting: string): Problem {
  return { policy: ref, message: `${cause}. In the spec of TricksterTrafficPolicy ${id}, set ${setting}` };
}

type FieldTest = (field: string, value: unknown) => boolean;

export const setsProxyHeaders: FieldTest = (field, value) =>
  field === 'proxyHeaders' && Array.isArray(value) && value.length > 0;
const hasProxyPass: FieldTest = (field, value) => field === 'proxyPass' && value !== undefined;
/** ingress-nginx writes `Host` and `X-Forwarded-Proto` from these variables. */
const setsHeaderVariable: FieldTest = (_, value) =>
  isRecord(value) &&
  value['type'] === 'set' &&
  /^(best_http_host|pass_access_scheme)$/.test(String(value['variable']));

function snippetsWith(
  attached: readonly AttachedControl[],
  test: FieldTest,
): readonly TricksterTrafficNode[] {
  return attached.flatMap(({ control, policy }) =>
    policy && control.type === 'snippets' && someField(policy.settings.nginx, test) ? policy : [],
  );
}
