import { toPem } from '../formats/tls/revocation-list.js';
import type { AccessControl } from './access-control.js';
import type { CachePolicy } from './cache-policy.js';
import { withServerBlocks } from './printed-snippets.js';
import type { ProxyConfiguration } from './proxy-configuration.js';
import type { Upstream } from './upstream.js';

/**
 * The configuration as `translate` and `/trickster/config` print it. Scripts read this output, so it keeps the fields
 * that the engine has replaced: `loadBalancing` (now `balancing.method`), `keyParams` (now `keyQuery`) and `crl` (now
 * `revocations`). A listener without a body limit has `maxRequestBodyBytes: -1`. Each snippet program has its server
 * blocks, unless the caller hides the programs anyway.
 */
export function printedConfiguration(
  configuration: ProxyConfiguration,
  { hidesPrograms = false }: { readonly hidesPrograms?: boolean } = {},
): ProxyConfiguration {
  const controls = new Map([...configuration.accessControls].map((control) => [control.key, control]));
  return {
    ...configuration,
    accessControls: [...controls.values()]
      .filter(({ type }) => type !== 'server-snippet')
      .map(withCrl)
      .map((control) => (hidesPrograms ? control : withServerBlocks(control, (key) => controls.get(key)))),
    listeners: configuration.listeners.map((listener) => ({
      ...listener,
      settings: { maxRequestBodyBytes: -1, ...listener.settings },
    })),
    upstreams: [...configuration.upstreams].map(withLoadBalancing),
    policies: [...configuration.policies].map(withKeyParams),
  };
}

function withCrl(control: AccessControl): AccessControl {
  if (control.type !== 'authentication') return control;
  const ways = control.ways.map((way) =>
    way.type === 'client-certificate' && way.revocations
      ? { ...way, crl: way.revocations.map(toPem).join('') }
      : way,
  );
  return { ...control, ways };
}

function withLoadBalancing(upstream: Upstream): Upstream & { readonly loadBalancing: string } {
  return { ...upstream, loadBalancing: upstream.balancing?.method ?? 'rr' };
}

function withKeyParams(policy: CachePolicy): CachePolicy & { readonly keyParams?: readonly string[] } {
  const { keyQuery } = policy;
  return keyQuery?.mode === 'include' ? { ...policy, keyParams: keyQuery.names } : policy;
}
