import type { VNode } from 'preact';

import { countText, datedText, percentText } from '../../src/operations/management/api/format.js';
import type {
  BackendView,
  ListenerView,
  PolicyView,
  RuleView,
} from '../../src/operations/management/api/routes.js';
import { orDash, rateText, ratio } from '../data/numbers.js';
import type { Traffic } from '../data/use-traffic.js';
import { ObjectName, Settings, Wrapping } from './parts.js';

interface FlowProps {
  readonly listeners: readonly ListenerView[];
  readonly hosts?: readonly string[];
  readonly rules: readonly RuleView[];
  /** By backend id. */
  readonly traffic?: ReadonlyMap<string, Traffic> | undefined;
}

const ENDPOINT_STYLES = { ready: 'ok', terminating: 'warning', failing: 'error', ejected: 'error' } as const;

/** The way of a request: listener → rules → policies → backends → endpoints. */
export function RuleFlow({ listeners, hosts = [], rules, traffic }: FlowProps): VNode {
  return (
    <div class="card scroll">
      <div class="flow">
        {['Listener', 'Rule', 'Policies', 'Backend', 'Endpoints'].map((title) => (
          <h3 key={title}>{title}</h3>
        ))}
        <div class="listeners" style={{ gridRow: `span ${Math.max(1, rules.length)}` }}>
          {listeners.map(({ name, address }) => (
            <div key={name + address} class="node">
              <b class="mono">{address}</b>
              <small>{name}</small>
            </div>
          ))}
          {hosts.map((host) => (
            <code key={host}>{host === '*' ? 'any host' : <Wrapping text={host} />}</code>
          ))}
        </div>
        {rules.map((rule) => (
          <Rule key={rule.index} rule={rule} traffic={traffic} />
        ))}
      </div>
    </div>
  );
}

function Rule({ rule, traffic }: { rule: RuleView; traffic: FlowProps['traffic'] }): VNode {
  const { index, name, matches, steps, settings, policies, refusal, failover, backends } = rule;
  return (
    <div class="rule">
      <div class={`node next ${refusal ? 'error' : ''}`}>
        {matches.map((match, i) => (
          <b key={i} class="mono">
            {match}
          </b>
        ))}
        <small>rule {name ?? index}</small>
        {steps && <small>{steps.join(' → ')}</small>}
        <Settings settings={settings} />
        {refusal && <span class="problem">{refusal}</span>}
        {failover && <span class="problem">{datedText(failover, rule.failoverAtMs)}</span>}
      </div>
      <div class={`node next ${policies.length === 0 ? 'none' : ''}`}>
        {policies.length === 0 ? 'No policy' : <Policies policies={policies} />}
      </div>
      <div class="backends">
        {backends.length === 0 && <div class="node next none">The gateway responds</div>}
        {backends.map((backend, i) => (
          <Backend key={i} backend={backend} traffic={traffic?.get(backend.id ?? '')} />
        ))}
      </div>
    </div>
  );
}

function Policies({ policies }: { policies: readonly PolicyView[] }): VNode {
  return (
    <>
      {policies.map(({ id, attachedTo, settings }) => (
        <div key={id + attachedTo} class="policy">
          <ObjectName id={id} /> <small class="block">attached to the {attachedTo}</small>
          <Settings settings={settings} />
        </div>
      ))}
    </>
  );
}

function factsOf({ share, cache, isStandby }: BackendView): readonly string[] {
  return [
    ...(isStandby ? ['standby'] : []),
    ...(share < 1 || isStandby ? [`${percentText(share)} of requests`] : []),
    ...(cache ? [`cache: ${cache}`] : []),
  ];
}

function Backend({ backend, traffic }: { backend: BackendView; traffic: Traffic | undefined }): VNode {
  const { id, refusal, policies, endpoints, endpointCount } = backend;
  const isDown = !endpoints.some(({ state }) => state === 'ready') && endpointCount === endpoints.length;
  const facts = factsOf(backend);
  return (
    <>
      <div class={`node next ${refusal ? 'error' : ''}`}>
        {id ? <ObjectName id={id} /> : <b>Invalid reference</b>}
        {facts.length > 0 && <small>{facts.join(' · ')}</small>}
        {traffic && (
          <small title="In the period of the charts, from all rules and routes that use this backend">
            Backend total: {orDash(traffic.rate, rateText)} ·{' '}
            {orDash(ratio(traffic.recent.serverErrors, traffic.recent.requests), percentText)} 5xx
          </small>
        )}
        <Policies policies={policies} />
        {refusal && <span class="problem">{refusal}</span>}
      </div>
      <div class={`node next ${isDown ? 'error' : ''}`}>
        {endpointCount === 0 && <span class="problem">No ready endpoints</span>}
        {endpoints.map(({ address, state, problem, atMs }) => (
          <span key={address}>
            <span class="mono">{address}</span> <span class={`badge ${ENDPOINT_STYLES[state]}`}>{state}</span>
            {problem && <span class="problem">{datedText(problem, atMs)}</span>}
          </span>
        ))}
        {endpointCount > endpoints.length && (
          <small>{countText(endpointCount - endpoints.length, 'more endpoint')}</small>
        )}
      </div>
    </>
  );
}
