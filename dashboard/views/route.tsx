import type { VNode } from 'preact';

import { labelOf } from '../../src/operations/management/api/format.js';
import { concerns, type Overview } from '../../src/operations/management/api/overview.js';
import type { RouteDetail } from '../../src/operations/management/api/routes.js';
import { Failure, Wrapping } from '../components/parts.js';
import { ProblemList } from '../components/problem-list.js';
import { RuleFlow } from '../components/rule-flow.js';
import { TrafficCharts, type TrafficProps } from '../components/traffic-charts.js';
import { useJson } from '../data/use-polling.js';
import { carriesRequests } from '../data/use-traffic.js';

export function RouteView({
  id,
  overview,
  traffic,
  theme,
}: TrafficProps & { readonly overview: Overview }): VNode {
  const { data, error } = useJson<RouteDetail>(`routes?${new URLSearchParams({ id }).toString()}`, 4_000);
  const attachments = error?.status === 404 ? [] : (data?.attachments ?? []);
  const problems = overview.problems.filter((problem) => concerns(problem, id));
  const isCached = attachments.some(({ rules }) =>
    rules.some((rule) => rule.backends.some(({ cache }) => cache)),
  );
  const hasRequests = attachments.length > 0 && carriesRequests(id);
  return (
    <>
      <div class="title">
        <h1>
          <Wrapping text={labelOf(id)} />
        </h1>
        {hasRequests && (
          <a class="button" href={`#/tail?${new URLSearchParams({ route: id }).toString()}`}>
            Tail its requests
          </a>
        )}
      </div>
      <Failure error={error} />
      {data?.notServed && (
        <p class="notice warning">
          The gateway does not serve this route
          {data.notServed.hosts.length > 0 && ` for ${data.notServed.hosts.join(', ')}`}. Reason:{' '}
          {data.notServed.reason}
        </p>
      )}
      {problems.length > 0 && <ProblemList problems={problems} total={problems.length} />}
      {hasRequests && <TrafficCharts {...{ id, traffic, theme, isCached }} />}
      {attachments.map((attachment, i) => (
        <RuleFlow key={i} {...attachment} traffic={traffic?.byId} />
      ))}
    </>
  );
}
