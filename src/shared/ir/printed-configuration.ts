import type { CachePolicy } from './cache-policy.js';
import type { ProxyConfiguration } from './proxy-configuration.js';
import type { Upstream } from './upstream.js';

/**
 * The configuration as `translate` and `/trickster/config` print it. Scripts read this output, so it keeps the fields
 * that the engine has replaced: `loadBalancing` (now `balancing.method`) and `keyParams` (now `keyQuery`).
 */
export function printedConfiguration(configuration: ProxyConfiguration): ProxyConfiguration {
  return {
    ...configuration,
    upstreams: [...configuration.upstreams].map(withLoadBalancing),
    policies: [...configuration.policies].map(withKeyParams),
  };
}

function withLoadBalancing(upstream: Upstream): Upstream & { readonly loadBalancing: string } {
  return { ...upstream, loadBalancing: upstream.balancing?.method ?? 'rr' };
}

function withKeyParams(policy: CachePolicy): CachePolicy & { readonly keyParams?: readonly string[] } {
  const { keyQuery } = policy;
  return keyQuery?.mode === 'include' ? { ...policy, keyParams: keyQuery.names } : policy;
}
