/** Problems that no object's status shows: failing backends and cache tiers, and certificates that expire. */
import type { EndpointFailure } from '../../engine/data-plane/backend-watch.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import type { TierReport } from '../management/api/cache.js';
import { EXPIRY_WARNING_MS, type InventoryEntry } from '../management/api/certificates.js';
import type { Problem } from '../management/api/overview.js';
import type { EndpointState } from './endpoint-states.js';
import { backendId } from './object-ids.js';

const UNREACHABLE =
  'Check that the backend is running and listens on this port, and that no NetworkPolicy blocks it.';
const NOT_HTTP = 'Check the Service’s appProtocol, and whether the port expects TLS.';
const CRASHES = 'Check the backend’s logs for crashes and restarts.';

const FIXES: Readonly<Record<EndpointFailure['kind'], string>> = {
  connect: UNREACHABLE,
  exhausted: UNREACHABLE,
  tls: 'Check the CA and the hostname in the BackendTLSPolicy, and the backend’s certificate.',
  timeout: 'Check the backend’s load, or raise timeouts in the rule.',
  early: CRASHES,
  truncated: CRASHES,
  protocol: NOT_HTTP,
  status: 'The errors come from the backend itself. Check its logs.',
};

export function backendProblems(upstream: Upstream, endpoints: readonly EndpointState[]): readonly Problem[] {
  const subject = backendId(upstream.key);
  if (endpoints.length === 0 && !upstream.refusal) {
    const fix = 'Check that pods match the Service’s selector and pass their readiness probes.';
    return [{ severity: 'error', subject, cause: 'The backend has no ready endpoints.', fix }];
  }
  const bad = endpoints.filter(({ problem }) => problem !== undefined);
  const [last] = bad.toSorted((a, b) => (b.failure?.atMs ?? 0) - (a.failure?.atMs ?? 0));
  if (!last) return [];
  const { address, problem = '', failure } = last;
  return [
    {
      severity: bad.length === endpoints.length ? 'error' : 'warning',
      subject,
      cause: `${extent(bad, endpoints.length)}. Last error from ${address}: ${problem}`,
      fix: failure ? FIXES[failure.kind] : 'Check the endpoint’s logs, and the health check in its policy.',
      ...(failure && { atMs: failure.atMs }),
    },
  ];
}

function extent(bad: readonly EndpointState[], total: number): string {
  const state = bad.every((endpoint) => endpoint.state === 'ejected') ? 'ejected' : 'failing';
  if (total === 1) return `The only endpoint is ${state}`;
  return `${bad.length} of ${total} endpoints ${bad.length === 1 ? 'is' : 'are'} ${state}`;
}

export function tierProblems({ cache, provider, problem }: TierReport): readonly Problem[] {
  if (problem === undefined) return [];
  const check =
    provider === 'redis'
      ? 'Check the Redis address, password and network path.'
      : 'Check that the cache directory is writable and has free space.';
  const fix = `${check} Until then, only memory is used.`;
  return [{ severity: 'error', subject: `Cache ${cache}, ${provider} tier`, cause: problem, fix }];
}

export function expiryProblems({ secret, validTo }: InventoryEntry, nowMs: number): readonly Problem[] {
  const leftMs = Date.parse(validTo) - nowMs;
  if (leftMs > EXPIRY_WARNING_MS) return [];
  return [
    {
      severity: leftMs > 0 ? 'warning' : 'error',
      subject: `Secret/${secret}`,
      cause: `The certificate ${leftMs > 0 ? 'expires' : 'expired'} at ${validTo}.`,
      fix: 'Renew the certificate and update the Secret. The gateway reloads it without a restart.',
    },
  ];
}
