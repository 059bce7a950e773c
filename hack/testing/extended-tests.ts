/** The tests that `make test` leaves to `make test-all`. Every feature keeps an integration test outside this list. */
import { TRANSPORT_NAMES } from '../../test/support/transports.js';

/** Matches the full titles of repeats over further protocols and transports, and of tests that are marked `[extended]`. */
export const EXTENDED_TITLES: string = [
  ', over HTTP/3',
  ...TRANSPORT_NAMES.slice(1).map((name) => `over the ${name} transport`),
  String.raw`\[extended\]`,
].join('|');

/** Whole files, below `test/integration`. */
export const EXTENDED_FILES: readonly string[] = [
  // Load, and generated cases beyond the examples of the same feature
  'access/{cache-privacy,guarded-paths,pairwise}',
  'backends/dead-endpoints',
  'cli/diff-property',
  'engine/*-stress',
  'engine/time-series-crowds',
  'settings/*',
  // Failing processes, disks and servers
  'access/waf-operation',
  'app/bad-renewal',
  'cli/{end-of-access-log,stalled-log-reader}',
  'engine/{blocked-worker,disk-limits,file-faults,grouped-writes,killed-process,redis-recovery,worker-pool}',
  // Repeats with real processes or workers, or with another tier or transport
  'app/protocols',
  'cli/api-key-log',
  'engine/{disk-cache-tls,popular-bodies,redis-clients,shared-cache,tiered-caches}',
  // Further cases of a feature that has a shorter test
  'access/{combined-steps,early-filters,external-auth-headers,filter-edits,final-request,safeguards,waf-defaults}',
  'app/{foreign-guards,no-secret-leaks,nothing-open}',
  'backends/{default-failover,endpoint-verdicts}',
  'cli/{diff-migrate,diff-mutations,migrate-envoy-gateway,migrate-foreign-ingresses,migrate-meaning,optional-telemetry,proxy-instances,thread-priorities}',
  'docs/routing-guide',
  'engine/{descriptor-limit,peer-probe,time-series-budget,time-series-databases,time-series-passed,time-series-sharing}',
  'ingress/{manifests,nginx-attempts,nginx-backend-requests,nginx-behind-proxy,nginx-handshakes,nginx-recorded}',
  'ingress/nginx-{defaults,overrides,redirect-forms}',
  'ingress/nginx-snippet-{backends,cache-privacy,features}',
  'simulation/{incomplete-view,operations}',
].map((name) => `test/integration/${name}.test.ts`);
