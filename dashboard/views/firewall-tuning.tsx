import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { countText } from '../../src/operations/management/api/format.js';
import { proposalYaml } from '../../src/operations/management/api/waf/proposal-yaml.js';
import {
  DEFAULT_MIN_CLIENTS,
  proposePolicies,
} from '../../src/operations/management/api/waf/propose-policy.js';
import type { TuningData } from '../../src/operations/management/api/waf/tuning-data.js';
import { Card, Failure } from '../components/parts.js';
import { QueryForm } from '../components/query-form.js';
import { Yaml } from '../components/yaml.js';
import { useJson } from '../data/use-polling.js';

interface Choice {
  readonly since: string;
  readonly minClients: number;
  /** Differs for each click, so that the observations are loaded again. */
  readonly version: number;
}

function Proposals({ since, minClients, version }: Choice): VNode {
  const { data, error } = useJson<TuningData>(
    `waf-observations?since=${encodeURIComponent(since)}`,
    undefined,
    String(version),
  );
  if (error || !data) return <Failure error={error} />;
  const proposals = proposePolicies(data, minClients);
  if (proposals.length === 0) return <p class="muted">No firewall is in detect mode.</p>;
  return (
    <>
      {proposals.map((proposal) => (
        <Card
          key={proposal.firewall.policy}
          title={`Policy for ${proposal.firewall.policy}`}
          hint={countText(proposal.changes.length, 'change')}
        >
          <Yaml text={proposalYaml(proposal)} />
        </Card>
      ))}
    </>
  );
}

/** What `tune-waf` prints. The observations can be large, so they are loaded only on request. */
export function FirewallTuning({ query }: { query: URLSearchParams }): VNode {
  const [version, setVersion] = useState(0);
  const minClients = Number(query.get('clients'));
  return (
    <>
      <QueryForm
        query={query}
        onSubmit={() => {
          setVersion(version + 1);
        }}
      >
        <label class="grow">
          Period in detect mode
          <input name="since" placeholder="Since the start, or a duration such as 24h" />
        </label>
        <label>
          Clients that must trigger a rule before it is relaxed
          <input name="clients" type="number" min={1} required defaultValue={String(DEFAULT_MIN_CLIENTS)} />
        </label>
        <button>Propose a policy</button>
      </QueryForm>
      {minClients >= 1 && <Proposals since={query.get('since') ?? ''} {...{ minClients, version }} />}
    </>
  );
}
