/**
 * Finds the rules whose steps do not simply run once each (docs/reference/step-order.md), and says which edit makes their
 * order explicit. The warnings become a condition of the route.
 */
import { atField, joinMessages, type Message, messageText } from '../../shared/causes/problem-message.js';
import { titleOf } from '../../controls/definitions.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import { receivesHeader } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import {
  controlsOf,
  isExternalAuth,
  isPolicyFilter,
  isPrecheck,
  lateRewrites,
  type RuleControl,
  stepsOf,
} from '../../shared/ir/request-order.js';
import { firstIndex } from '../../shared/util/collections/list.js';
import { sortedBy } from '../../shared/util/collections/collections.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import { someField } from '../../shared/util/some-field.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { routeConditions } from '../graph/conditions/route.js';
import { Memo } from '../graph/memory/memo.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import { compareObjects, type PlannedStatus, type StatusPlan } from '../planning/status-plan.js';

/** A control of a rule, and the policy that attaches it unless the rule lists it. */
export interface AttachedControl {
  readonly control: AccessControl;
  readonly policy?: TricksterTrafficNode;
}

export interface RuleWarning {
  /** The index of the rule. */
  readonly rule: number;
  readonly message: string;
}

const CHOICE = `"phase: Early" to have ExternalAuth check the edited request, or "phase: Late" to have it check the client's request first`;

/** The warnings about the TricksterFilters and traffic policies of a rule. */
export function implicitSteps(rule: HttpRule, attached: readonly AttachedControl[]): readonly RuleWarning[] {
  const steps = stepsOf(rule);
  const hasService = steps.some(isExternalAuth);
  if (!hasService && !steps.some(isPrecheck)) return [];
  const beforeService = controlsOf(steps.slice(0, Math.max(steps.findLastIndex(isExternalAuth), 0)));
  const ofFilter = (step: RuleControl): readonly string[] => {
    const { control, policy } = attached.find((one) => one.control.key === step.key) ?? {};
    if (control?.type !== 'filter' || !control.hooks.includes('onRequest') || step.phase) return [];
    const title = titleOf(control);
    if (!policy)
      return beforeService.includes(step)
        ? [
            `${title} runs twice if it reads the identity of the later ExternalAuth. List it after ExternalAuth to give it the identity, or move it to a TricksterTrafficPolicy with "phase: Early" to have its edits checked`,
          ]
        : [];
    if (hasService && isPolicyFilter(step))
      return [`ExternalAuth is called again if ${title} edits the request. ${addTo(policy)} ${CHOICE}`];
    return steps.filter(isPrecheck).some(({ key }) => key === step.key)
      ? [
          `${title} runs twice, first as a precheck. ${addTo(policy)} "phase: Early" to run it before all steps of less trusted owners, whose guards then see its edits instead of the client's URL and headers, or "phase: Late" to give it their identity without guarding against them`,
        ]
      : [];
  };
  const ofRewrite = ({ key, stage, owner }: RuleControl): readonly string[] => {
    if (owner === 'operator')
      return [
        `ExternalAuth is called again after the rewrites of the class, which wait for a TricksterFilter. Attach each such filter with a TricksterTrafficPolicy that sets phase`,
      ];
    const editors =
      stage === 'request'
        ? attached.filter(({ control }) => control.key === key)
        : snippetsWith(key === 'snippet-proxy-headers' ? attached : [], setsProxyHeaders);
    return editors.flatMap(({ policy }) =>
      policy && !policy.settings.phase
        ? `ExternalAuth is called again after ${stage === 'request' ? 'requestRewriter' : 'proxy_set_header'}, which waits for a TricksterFilter. ${addTo(policy)} ${CHOICE}`
        : [],
    );
  };
  const passing = snippetsWith(snippetsWith(hasService ? attached : [], setsProxyHeaders), hasProxyPass);
  return atRule(rule, [
    ...controlsOf(steps).flatMap(ofFilter),
    ...lateRewrites(steps).flatMap(ofRewrite),
    ...passing.flatMap(({ policy }) =>
      policy && policy.settings.phase !== 'Late'
        ? `ExternalAuth is called again after proxy_set_header beside proxy_pass. ${addTo(policy)} "phase: Late" to keep those headers from it, or set them in a RequestHeaderModifier before ExternalAuth to have them checked`
        : [],
    ),
  ]);
}

/** The warnings about the `requestHeaders` of a rule's cache policies, which have no phase. */
export function implicitHeaders(rule: HttpRule, policies: readonly CachePolicy[]): readonly RuleWarning[] {
  const names = rule.backends.flatMap(({ filters, policy = rule.policy }) => {
    const edits = policies.find(({ key }) => key === policy)?.requestHeaders ?? [];
    if (edits.length === 0) return [];
    const services = [...rule.filters, ...filters].filter((filter) => filter.type === 'external-auth');
    return edits
      .map(({ name }) => name.toLowerCase())
      .filter((name) => services.some((service) => receivesHeader(service, name)));
  });
  if (names.length === 0) return [];
  return atRule(rule, [
    `requestHeaders of a cache policy changes ${[...new Set(names)].join(', ')}, so ExternalAuth is called again unless the name looks like a credential's. Move that edit to a RequestHeaderModifier of the rule: before ExternalAuth to have it checked, or after it if it is for the backend alone`,
  ]);
}

function addTo({ id }: TricksterTrafficNode): string {
  return `In the spec of TricksterTrafficPolicy ${id}, set`;
}

function atRule({ index }: HttpRule, messages: readonly string[]): readonly RuleWarning[] {
  return messages.map((message) => ({ rule: index, message }));
}

export type FieldTest = (field: string, value: unknown) => boolean;

export const setsProxyHeaders: FieldTest = (field, value) =>
  field === 'proxyHeaders' && Array.isArray(value) && value.length > 0;
const hasProxyPass: FieldTest = (field, value) => field === 'proxyPass' && value !== undefined;

function snippetsWith(attached: readonly AttachedControl[], test: FieldTest): readonly AttachedControl[] {
  return attached.filter(
    ({ control, policy }) => control.type === 'snippets' && someField(policy?.settings.nginx, test),
  );
}

/** A route at one of its Gateways. */
export interface WarnedRoute {
  readonly ref: ObjectRef;
  readonly orderWarnings: readonly RuleWarning[];
}

/** Adds the warnings to the statuses of their routes. An unchanged status keeps its identity. */
export class OrderConditions {
  readonly #statuses = new Memo<PlannedStatus>();

  addTo(plan: StatusPlan, routes: Iterable<WarnedRoute>): StatusPlan {
    const changes = [...Map.groupBy(routes, ({ ref }) => sortKeyOf(ref))].flatMap(([key, own]) => {
      const ref = own[0]?.ref;
      const planned = ref && plan.at(firstIndex(plan, ({ object }) => compareObjects(object, ref) < 0));
      if (!planned || sortKeyOf(planned.object) !== key) return [];
      const all = own.flatMap(({ orderWarnings }) => orderWarnings.map(describeWarning));
      const warning = joinMessages(sortedBy(all, messageText));
      return [
        [key, this.#statuses.get(key, [planned, warning.message], () => warned(planned, warning))] as const,
      ];
    });
    this.#statuses.endGeneration();
    return changes.length === 0 ? plan : updateSorted(plan, changes, ({ object }) => sortKeyOf(object));
  }
}

/** Sorts like `compareObjects`, because a space precedes every character of a name. */
function sortKeyOf({ kind, namespace, name }: ObjectRef): string {
  return `${kind} ${namespace} ${name}`;
}

function describeWarning({ rule, message }: RuleWarning): Message {
  return atField(`spec.rules[${rule}]`, message);
}

function warned(planned: PlannedStatus, message: Message): PlannedStatus {
  const { status } = planned;
  if (status.shape !== 'route') return planned;
  const warning = routeConditions.implicitStepOrder(message);
  const parents = status.parents.map((parent) =>
    parent.conditions.some(({ type, status: value }) => type === 'Accepted' && value === 'True')
      ? { ...parent, conditions: [...parent.conditions, warning] }
      : parent,
  );
  return { ...planned, status: { ...status, parents } };
}
