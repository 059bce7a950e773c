import type { VNode } from 'preact';

import { labelOf, latencyText, percentText } from '../../src/tools/management/api/format.js';
import type { Overview } from '../../src/tools/management/api/overview.js';
import type { RouteDetail } from '../../src/tools/management/api/routes.js';
import { NO_TRAFFIC } from '../../src/tools/management/api/traffic.js';
import { Failure, Stat } from '../components/parts.js';
import { ProblemList } from '../components/problem-list.js';
import { RuleFlow } from '../components/rule-flow.js';
import { numberText, orDash, rateText, ratio } from '../data/numbers.js';
import { useJson } from '../data/use-polling.js';
import { type Traffic, useTraffic } from '../data/use-traffic.js';

export function RouteView({ id, overview }: { id: string; overview: Overview }): VNode {
  const { data, error } = useJson<RouteDetail>(`routes?${new URLSearchParams({ id }).toString()}`, 4_000);
  const traffic = useTraffic();
  const attachments = error?.status === 404 ? [] : (data?.attachments ?? []);
  const backends = attachments.flatMap(({ rules }) =>
    rules.flatMap((rule) => rule.backends.map((each) => each.id)),
  );
  const problems = overview.problems.filter(({ subject }) => subject === id || backends.includes(subject));
  // TCP, TLS and UDP routes carry no requests.
  const hasRequests = attachments.length > 0 && !/^(TCP|TLS|UDP)Route/.test(id);
  return (
    <>
      <div class="title">
        <h1>{labelOf(id)}</h1>
        {hasRequests && (
          <a class="button" href={`#/tail?${new URLSearchParams({ route: id }).toString()}`}>
            Tail its requests
          </a>
        )}
      </div>
      <Failure error={error} />
      {problems.length > 0 && <ProblemList problems={problems} total={problems.length} />}
      {hasRequests && <Figures traffic={traffic?.routes.get(id)} />}
      {attachments.map((attachment, i) => (
        <RuleFlow key={i} {...attachment} traffic={traffic?.backends} />
      ))}
    </>
  );
}

function Figures({ traffic }: { traffic: Traffic | undefined }): VNode {
  const { requests, serverErrors, durationSum, cacheHits, cacheRequests } = traffic?.total ?? NO_TRAFFIC;
  return (
    <div class="stats">
      <Stat
        label="Requests"
        value={orDash(traffic?.rate, rateText)}
        hint={`${numberText(requests)} since the start`}
      />
      <Stat
        label="5xx"
        value={orDash(ratio(serverErrors, requests), percentText)}
        hint={`${numberText(serverErrors)} since the start`}
      />
      <Stat
        label="Latency"
        value={orDash(ratio(1000 * durationSum, requests), latencyText)}
        hint="mean since the start"
      />
      <Stat
        label="Cache hit ratio"
        value={orDash(ratio(cacheHits, cacheRequests), percentText)}
        hint={`${numberText(cacheHits)} hits since the start`}
      />
    </div>
  );
}
