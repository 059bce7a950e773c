import { expect } from 'chai';

import { settingsOfService } from '../../../../../src/control-plane/graph/policies/backends/backend-settings-resolver.js';

describe('The health check of a Service that the gateway calls itself', () => {
  const port = {
    namespace: 'shop',
    service: 'app',
    port: 9000,
    portName: 'auth',
    transport: 'TCP',
    protocol: 'http',
  } as const;
  const healthCheck = { http: { path: '/healthz' } };
  const settingsFor = (hasSiblings: boolean, target: string) =>
    settingsOfService({ ...port, hasSiblings }, new Map([[target, { healthCheck, keepAlive: false }]]));

  it('probes the only port, or the one that the policy names', () => {
    expect(settingsFor(false, 'Service/shop/app')).to.deep.include({ healthCheck });
    expect(settingsFor(true, 'Service/shop/app/auth')).to.deep.include({ healthCheck });
  });

  it('does not probe one of several ports', () => {
    expect(settingsFor(true, 'Service/shop/app')).to.deep.equal({ keepAlive: false });
  });
});
