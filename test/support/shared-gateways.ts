/** Keeps gateways running between the suites of one mocha process: new manifests cost a tenth of a start. */
import type { FixtureGateway } from './ingress/fixture-gateway.js';

/** Gateways with the default configuration that serve nothing. Undefined outside mocha, where nothing would stop them. */
let idle: FixtureGateway[] | undefined;

export function takeIdleGateway(): FixtureGateway | undefined {
  return idle?.pop();
}

/** Hands a gateway with the default configuration to a later suite, unless that suite could get its cached responses. */
export async function releaseGateway(gateway: FixtureGateway): Promise<void> {
  if (!idle || gateway.hasCachePolicies) return gateway.stop();
  idle.push(gateway);
  await gateway.serve('');
}

export const mochaHooks = {
  beforeAll(): void {
    idle = [];
  },
  async afterAll(): Promise<void> {
    for (const gateway of idle?.splice(0) ?? []) await gateway.stop();
  },
};
