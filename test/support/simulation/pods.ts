/** The pods of a Deployment, by which a new replica tells a rollout from scaling. */
import type { Replica } from './replica.js';
import type { Simulation } from './simulation.js';

export const OLDER_POD = 'gateway-5c6b7d8f9g-b2c4d';
export const SIBLING_POD = 'gateway-7d9f8b6c5d-b2c4d';

/** Gives the replicas of a suite the pod template of {@link SIBLING_POD}. */
export function asDeploymentPod(): void {
  const podName = process.env['POD_NAME'];
  before(() => (process.env['POD_NAME'] = 'gateway-7d9f8b6c5d-x2k4p'));
  after(() => {
    if (podName === undefined) delete process.env['POD_NAME'];
    else process.env['POD_NAME'] = podName;
  });
}

/** The endpoints of the published Service. */
export function announce({ teams, release }: Simulation, pods: readonly string[]): Promise<void> {
  return teams.apply('EndpointSlice', teams.system, release.name, {
    metadata: { labels: { 'kubernetes.io/service-name': release.name } },
    addressType: 'IPv4',
    endpoints: pods.map((name) => ({ addresses: ['198.51.100.1'], targetRef: { name } })),
  });
}

/** Two probes, because the first starts the lookup of the other replicas. */
export async function probe(simulation: Simulation, { readiness }: Replica): Promise<string> {
  const first = readiness.state;
  await simulation.pass(1_000);
  return first === 'ready' ? first : readiness.state;
}
