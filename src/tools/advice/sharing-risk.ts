import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { RouteTraffic } from './sample-store.js';
import { keyUnder, refusalUnder, type Scenario } from './scenario.js';

/** Why a policy might give one client's response to another. Undefined if the samples show no such risk. */
export function sharingRisk({ byUrl, atRandom }: RouteTraffic, scenario: Scenario): string | undefined {
  const samples = [...new Set([...byUrl, ...atRandom])].sort((a, b) => a.atMs - b.atMs);
  const stored = samples.filter((sample) => refusalUnder(scenario, sample) === '');
  // No field of a policy keeps these from the cache.
  if (samples.some((sample) => isSharedByBackend(sample) && sample.credential === ''))
    return 'the backend marks responses to authenticated users as cacheable';
  if (stored.some(({ setsCookie, isStatic }) => setsCookie && !isStatic))
    return 'pages set cookies too, not only static files';
  if (
    stored.some(({ hasCookie, isStatic, lifetimeMs }) => hasCookie && !isStatic && lifetimeMs === undefined)
  ) {
    return 'pages without a lifetime are requested with cookies';
  }
  if (
    scenario.ignoresVary &&
    stored.some(({ varyNames }) => varyNames !== '' && varyNames !== 'user-agent')
  ) {
    return 'responses also vary by other headers';
  }
  const byKey = Map.groupBy(
    stored.filter(({ digest }) => digest !== 0),
    (sample) => keyUnder(scenario, sample),
  );
  return [...byKey.values()].some(differsBetweenClients)
    ? 'responses for the same URL differ between clients'
    : undefined;
}

function isSharedByBackend({ isIdentified, refusal, lifetimeMs }: TrafficSample): boolean {
  return isIdentified && refusal === '' && lifetimeMs !== undefined;
}

/** Content may change with time. It has, only if several clients got each version and no version came back. */
function differsBetweenClients(responses: readonly TrafficSample[]): boolean {
  const versions = [...Map.groupBy(responses, ({ digest }) => digest).values()];
  if (versions.length === 1) return false;
  const changes = responses.filter(
    ({ digest }, index) => index > 0 && digest !== responses[index - 1]?.digest,
  ).length;
  return (
    changes >= versions.length ||
    versions.some((version) => new Set(version.map(({ client }) => client)).size < 2)
  );
}
