import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import type { HttpRouteTimeouts } from '../../apis/gateway/http-route.js';
import type { BackendRef } from '../../apis/gateway/references.js';
import type { Condition, KubernetesObject } from '../../apis/meta.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { resolveBackend } from '../references/backend-ref.js';
import { joinConditions, withEffect } from '../conditions/condition.js';
import type { Scope } from '../context.js';
import { findFilterFault } from './filter-faults.js';
import type { BackendNode, FilterNode, RuleFault, RuleNode, RulesVerdict } from './http-rule.js';
import type { RouteKind } from './route-kind.js';
import { describeUnsupported, narrowingFields } from './unsupported-fields.js';
import { routeConditions } from '../conditions/route.js';
import { FILTERS_DISABLED } from '../conditions/trickster-filter.js';
import { extensionKindOf, findFilter, isTricksterFilterRef } from '../references/filter-ref.js';
import type { WithAnyAppProtocol } from '../../apis/ingress/implied-names.js';

/** The route that a rule belongs to, and the rule's position. */
interface RuleOwner extends WithAnyAppProtocol {
  readonly kind: RouteKind;
  readonly namespace: string;
  /** `spec.rules[2]`. */
  readonly field: string;
}

type FilteredBackendRef = BackendRef & { readonly filters?: readonly HttpRouteFilter[] | undefined };

/** Shared by all rules and backends without filters, which are the majority. */
const NO_FILTERS: readonly FilterNode[] = [];

export function resolveFilters(
  filters: readonly HttpRouteFilter[],
  owner: RuleOwner,
  scope: Scope,
): readonly FilterNode[] {
  if (filters.length === 0) return NO_FILTERS;
  return filters.map((filter, index) => {
    if (isTricksterFilterRef(filter)) {
      const found = findFilter(`${owner.namespace}/${filter.extensionRef?.name ?? ''}`, scope.lookup);
      const field = `${owner.field}.filters[${index}].extensionRef`;
      return {
        filter,
        extension: 'message' in found ? routeConditions.filterNotFound(atField(field, found)) : found,
      };
    }
    const ref = filter.requestMirror?.backendRef ?? filter.externalAuth?.backendRef;
    if (!ref) return { filter };
    const from = { ...owner, field: `${owner.field}.filters[${index}].backendRef` };
    return { filter, backend: resolveBackend(ref, from, scope) };
  });
}

export function resolveBackends(
  refs: readonly FilteredBackendRef[],
  owner: RuleOwner,
  scope: Scope,
): readonly BackendNode[] {
  return refs.map((ref, index) => {
    const from = { ...owner, field: `${owner.field}.backendRefs[${index}]` };
    const backend = resolveBackend(ref, from, scope);
    const port = ref.kind === 'Service' && ref.port !== undefined ? `/${ref.port}` : '';
    return {
      name: ref.name,
      ...(!('target' in backend) && {
        unresolved: `${ref.kind}/${ref.namespace ?? owner.namespace}/${ref.name}${port}`,
      }),
      weight: ref.weight,
      backend,
      filters: resolveFilters(ref.filters ?? [], from, scope),
    };
  });
}

/** Faults of the filters of a rule and of its backendRefs. */
export function findFiltersFault(
  filters: readonly HttpRouteFilter[],
  backendRefs: readonly FilteredBackendRef[],
  prefixOnly: boolean,
): RuleFault | undefined {
  const own = findFilterFault(filters, { field: 'filters', prefixOnly });
  if (own) return own;
  if (backendRefs.length > 0 && filters.some(({ type }) => type === 'RequestRedirect'))
    return unsupported('filters: RequestRedirect cannot be combined with backendRefs');
  for (const [index, ref] of backendRefs.entries()) {
    const [kind] = (ref.filters ?? []).flatMap((filter) => extensionKindOf(filter) ?? []);
    if (kind !== undefined)
      return unsupported(`backendRefs[${index}].filters: a ${kind} belongs in the filters of the rule`);
    const fault = findFilterFault(ref.filters ?? [], {
      field: `backendRefs[${index}].filters`,
      prefixOnly,
    });
    if (fault) return fault;
  }
  return undefined;
}

/** A field of a match or a filter of the rule at `field` that only a newer version of the API has. */
export function findUnsupportedField(route: KubernetesObject, field: string): RuleFault | undefined {
  const fields = narrowingFields(route, field);
  return fields.length > 0 ? unsupported(describeUnsupported(fields)) : undefined;
}

export function findTimeoutsFault(timeouts: HttpRouteTimeouts): RuleFault | undefined {
  const request = parseDuration(timeouts.request ?? '') ?? 0;
  const backendRequest = parseDuration(timeouts.backendRequest ?? '') ?? 0;
  // 0s is no limit, so it is longer than everything.
  return request > 0 && backendRequest > request
    ? unsupported('timeouts: backendRequest is longer than request')
    : undefined;
}

function unsupported(cause: Message): RuleFault {
  return { reason: 'UnsupportedValue', cause };
}

type EvaluatedRule = Pick<RuleNode<unknown, unknown>, 'index' | 'filters' | 'backends' | 'fault'>;

/** Combines the faults of the individual rules. */
export function evaluateRules(rules: readonly EvaluatedRule[]): RulesVerdict {
  const faults = rules.flatMap(({ index, fault }) => (fault ? [{ index, ...fault }] : []));
  const unresolved = joinConditions(rules.flatMap(referenceProblems));
  const verdictOf = (all: RulesVerdict['faults']): RulesVerdict => ({
    ...(unresolved && { unresolved }),
    faults: all,
    nothingLeft: all.length > 0 && all.length === rules.length,
  });
  const disabled = rules.flatMap(({ index, filters, fault }) =>
    !fault && filters.some(({ extension }) => extension) ? [{ index, ...unsupported(FILTERS_DISABLED) }] : [],
  );
  return disabled.length === 0
    ? verdictOf(faults)
    : { ...verdictOf(faults), withoutFilters: verdictOf([...faults, ...disabled]) };
}

function referenceProblems({ filters, backends }: EvaluatedRule): readonly Condition[] {
  const ofFilter = ({ filter, backend }: FilterNode): Condition | undefined =>
    backend?.problem && filter.type === 'RequestMirror'
      ? withEffect(backend.problem, 'ignored')
      : backend?.problem;
  return [
    ...filters.map(({ extension }) => (extension && 'reason' in extension ? extension : undefined)),
    ...backends.flatMap((one) => [one.backend.problem, ...one.filters.map(ofFilter)]),
    ...filters.map(ofFilter),
  ].filter((problem) => problem !== undefined);
}
