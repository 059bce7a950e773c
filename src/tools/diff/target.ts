import type { AccessControl } from '../../shared/ir/access-control.js';
import type { HttpRule, WeightedBackend } from '../../shared/ir/http.js';

export interface Target {
  /** For people: the backends with their shares, a redirect, or the gateway's own status. */
  readonly target: string;
  /** `failed` if every request gets an error from the gateway. */
  readonly outcome: 'forwarded' | 'responded' | 'failed';
}

/** `Service shop/cart:80`: the key of an upstream without what stands for its protocol and settings. */
export function backendName(upstream: string): string {
  const match = /^(\w+)\/([^/]+\/[^/]+)\/(\d+)/.exec(upstream);
  return match
    ? `${match[1] ?? ''} ${match[2] ?? ''}:${match[3] ?? ''}`
    : (upstream.split('~')[0] ?? upstream);
}

/** The response of a rule that contacts no backend. */
export function ownResponseOf(
  { refusal, filters }: HttpRule,
  controls: readonly (AccessControl | undefined)[],
): Target | undefined {
  if (refusal) return { target: `status ${refusal.status}`, outcome: 'failed' };
  const direct = controls.find((control) => control?.type === 'fixed-answer');
  if (direct) return { target: `a direct response (${direct.status})`, outcome: 'responded' };
  const redirect = filters.find((filter) => filter.type === 'redirect');
  return redirect && { target: `a redirect (${redirect.status})`, outcome: 'responded' };
}

/** Weights are relative, so only the shares count. */
export function targetOf(backends: readonly WeightedBackend[]): Target {
  const weights = new Map<string, number>();
  for (const { upstream, refusal, weight } of backends) {
    const name = upstream === undefined ? `status ${refusal?.status ?? 500}` : backendName(upstream);
    weights.set(name, (weights.get(name) ?? 0) + weight);
  }
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  const shares = [...weights].map(([name, weight]) =>
    weights.size === 1 ? name : `${name} (${Number(((100 * weight) / total).toPrecision(6))}%)`,
  );
  return {
    target: shares.length === 0 ? 'status 500' : shares.sort().join(', '),
    outcome: backends.some(({ upstream }) => upstream !== undefined) ? 'forwarded' : 'failed',
  };
}
