/** Finds the steps of a rule that have no safe position, and names the edit that gives them one. The rule fails closed. */
import { titleOf } from '../../controls/definitions.js';
import { headersRewrittenBy } from '../../controls/request-rewriter/config.js';
import { isSameName } from '../../shared/formats/http/header-names.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import { type ExternalAuth, receivesAnySpelling } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import { type OrderConflict, orderConflicts } from '../../shared/ir/order-conflicts.js';
import { stepsOf } from '../../shared/ir/request-order.js';
import type { HeaderEdit } from '../../shared/ir/snippet.js';
import { isRecord } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { HeaderEditor } from '../graph/policies/route-cache-settings.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';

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
  return [
    ...orderConflicts(stepsOf(rule)).flatMap((conflict) => problemsOf(conflict, attached, services)),
    ...(services.length > 0 ? proxyPassProblems(attached) : []),
  ].map((problem) => ({ ...problem, rule: rule.index }));
}

function problemsOf(
  { kind, step }: OrderConflict,
  attached: readonly AttachedControl[],
  services: readonly ExternalAuth[],
): readonly Problem[] {
  const { control, policy } = attached.find((one) => one.control.key === step.key) ?? {};
  if (control?.type === 'snippet-proxy-headers') return proxyHeaderProblems(attached, services);
  if (!control || !isSignificant(control, services)) return [];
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

const eitherSide = (edit: string): string => `${edit} may run before or after ExternalAuth`;

/** Whether the position of a filter or rewrite can change a result. */
function isSignificant(control: AccessControl, services: readonly ExternalAuth[]): boolean {
  if (control.type === 'filter') return control.hooks.includes('onRequest');
  if (control.type !== 'rewriter') return control.type === 'rewrite-target';
  return headersRewrittenBy(control)?.some((name) => isShared(name, services)) ?? true;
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

/** One step applies `proxy_set_header` for all policies. It has no phase unless they agree. */
function proxyHeaderProblems(
  attached: readonly AttachedControl[],
  services: readonly ExternalAuth[],
): readonly Problem[] {
  // A variable may depend on the service's response.
  const isSignificantEdit = ({ name, value }: HeaderEdit): boolean =>
    isShared(name, services) || value.some((part) => typeof part !== 'string');
  const isSignificantList: FieldTest = (field, value) =>
    field === 'proxyHeaders' && Array.isArray(value) && value.some(isSignificantEdit);
  const setters =
    snippetsWith(attached, isSignificantList).length > 0 ? snippetsWith(attached, setsProxyHeaders) : [];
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
