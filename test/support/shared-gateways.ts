import type { TestGateway } from './start-gateway.js';

/** Keeps gateways running between the suites of one mocha process: new manifests cost a tenth of a start. */

/** Gateways with the default configuration that serve nothing. Undefined outside mocha, where nothing would stop them. */
let idle: TestGateway[] | undefined;

export function takeIdleGateway(): TestGateway | undefined {
  return idle?.pop();
}

/** Hands a gateway with the default configuration to a later suite, unless that suite could get its cached responses. */
export async function releaseGateway(gateway: TestGateway): Promise<void> {
  const hasCache = gateway.outcome?.configuration.policies.some(({ handler }) => handler === 'proxycache');
  if (!idle || hasCache) return gateway.stop();
  idle.push(gateway);
  await gateway.edit([]);
}

export const mochaHooks = {
  beforeAll(): void {
    idle = [];
  },
  async afterAll(): Promise<void> {
    for (const gateway of idle?.splice(0) ?? []) await gateway.stop();
  },
};
