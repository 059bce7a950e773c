import { stringify } from 'yaml';

import type { ProviderName } from '../../shared/ir/cache-policy.js';
import { TRACKING_PARAMETERS, type TrafficSample } from '../../shared/ir/traffic-sample.js';
import { type Scenario, SUGGESTED_TTL_MS } from './scenario.js';

/** Header names come from clients. Past this many, no policy can list them all. */
export const MAX_CREDENTIAL_HEADERS = 15;

export function credentialHeaders(samples: readonly TrafficSample[]): readonly string[] {
  return [...new Set(samples.map(({ credential }) => credential))].filter((name) => name !== '').sort();
}

export function objectPolicy(route: string, scenario: Scenario, samples: readonly TrafficSample[]): string {
  const seen = samples.reduce((names, { trackingNames }) => names | trackingNames, 0);
  const key = {
    ...(scenario.ignoresTracking && {
      query: { mode: 'Exclude', names: TRACKING_PARAMETERS.filter((_name, index) => (seen >> index) & 1) },
    }),
    ...(scenario.ignoresVary && { vary: 'Ignore' }),
  };
  const headers = [...(scenario.bypassesCookies ? ['cookie'] : []), ...credentialHeaders(samples)];
  const bypass = {
    ...(headers.length > 0 && { headers }),
    ...(scenario.ignoresSetCookie && { setCookie: 'Ignore' }),
  };
  return policyText(route, {
    ...(Object.keys(key).length > 0 && { key }),
    ...(scenario.hasDefaultTtl && { freshness: { defaultTTL: `${SUGGESTED_TTL_MS / 1000}s` } }),
    ...(Object.keys(bypass).length > 0 && { bypass }),
  });
}

/** Each credential or tenant gets series of its own. */
export function seriesPolicy(
  route: string,
  provider: ProviderName,
  samples: readonly TrafficSample[],
): string {
  const headers = [
    ...(samples.some(({ hasCookie }) => hasCookie) ? ['cookie'] : []),
    ...credentialHeaders(samples),
  ];
  return policyText(route, { provider, ...(headers.length > 0 && { key: { headers } }) });
}

function policyText(route: string, fields: object): string {
  const [kind, namespace, name = ''] = route.split('/');
  return stringify({
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterCachePolicy',
    metadata: {
      name: `${name.slice(0, 230).replace(/[.-]$/, '0')}-${kind === 'Ingress' ? 'ingress-' : ''}cache`,
      namespace,
    },
    spec: { targetRefs: [{ kind, name }], handler: 'proxycache', ...fields },
  });
}
