/** Replicas serve the same objects. Where they differ, the worst state wins, so that no failure is hidden. */
import { objectId } from '../../../operations/diagnostics/object-ids.js';
import { sumBy } from '../../../operations/management/api/cache.js';
import type { InventoryEntry } from '../../../operations/management/api/certificates.js';
import { MAX_ENDPOINTS } from '../../../operations/management/api/routes.js';
import type {
  EndpointView,
  Explanation,
  RouteDetail,
  RuleView,
} from '../../../operations/management/api/routes.js';
import { isBad } from '../../../control-plane/planning/condition-state.js';
import { type ShownStatus, statusRows } from '../status-rows.js';
import type { Responses } from './replica-responses.js';

export function mergeStatuses(responses: Responses<readonly ShownStatus[]>): readonly ShownStatus[] {
  const faults = (status: ShownStatus): number =>
    statusRows(status).flatMap(({ conditions }) => conditions.filter(isBad)).length;
  return sumBy(
    responses.flatMap(({ value }) => value),
    ({ object }) => objectId(object),
    (a, b) => (faults(b) > faults(a) ? b : a),
  );
}

/** A Secret is listed twice while replicas serve different certificates from it. */
export function mergeCertificates(
  responses: Responses<readonly InventoryEntry[]>,
): readonly InventoryEntry[] {
  const entries = sumBy(
    responses.flatMap(({ value }) => value),
    ({ secret, sha256 }) => secret + sha256,
    (first) => first,
  );
  return entries.sort((a, b) => a.validTo.localeCompare(b.validTo));
}

export function mergeRouteDetails(responses: Responses<RouteDetail>): RouteDetail {
  const [{ value: first }] = responses;
  const all = responses.flatMap(({ value }) => value.attachments.flatMap(({ rules }) => rules));
  return {
    ...first,
    attachments: first.attachments.map((each) => ({
      ...each,
      rules: each.rules.map((rule) => withWorstHealth(rule, all)),
    })),
  };
}

/** If replicas would route the request differently, each outcome is listed with its replicas. */
export function mergeExplanations(responses: Responses<Explanation>): Explanation {
  const outcomeOf = ({ problem, answers }: Explanation): string =>
    problem ?? JSON.stringify(answers?.map(({ summary }) => summary));
  const groups = [...Map.groupBy(responses, ({ value }) => outcomeOf(value)).values()];
  const [{ value: first }] = responses;
  if (groups.length === 1 && first.problem !== undefined) return first;
  const rules = responses.flatMap(({ value }) => value.answers?.flatMap(({ rule }) => rule ?? []) ?? []);
  const answers = groups.flatMap((group) => {
    const prefix = groups.length > 1 ? `On ${group.map(({ name }) => name).join(', ')}: ` : '';
    const { problem = '', answers: own = [{ summary: problem, entrances: [] }] } = group[0]?.value ?? {};
    return own.map((answer) => ({
      ...answer,
      summary: prefix + answer.summary,
      ...(answer.rule && { rule: withWorstHealth(answer.rule, rules) }),
    }));
  });
  return { ...first, answers };
}

function withWorstHealth(rule: RuleView, all: readonly RuleView[]): RuleView {
  const backends = rule.backends.map((backend) => {
    const reports = all.flatMap((each) => each.backends).filter(({ id }) => id === backend.id);
    const unhealthy = reports.flatMap(({ endpoints }) =>
      endpoints.filter(({ problem }) => problem !== undefined),
    );
    const endpoints = sumBy<EndpointView>(
      [...unhealthy, ...backend.endpoints],
      ({ address }) => address,
      (first) => first,
    );
    return { ...backend, endpoints: endpoints.slice(0, MAX_ENDPOINTS) };
  });
  return { ...rule, backends };
}
