import { expect } from 'chai';

import { BASIC_OBJECTS, gatewayOn } from '../../support/basic-objects.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway } from '../../support/start-gateway.js';

describe('An API key in the query', () => {
  it('is left out of the access log', async () => {
    const gateway = await startGateway({
      objects: ({ http }) => [
        ...BASIC_OBJECTS,
        ...gatewayOn(http, 'TCP'),
        k8s.httpRoute('shop/web', 'gw', [{}]),
        k8s.secret('shop/keys', { ann: 'secret-key' }),
        k8s.trafficPolicy('shop/keys', 'web', {
          authentication: { apiKey: { keysFrom: [{ name: 'keys' }], tokenFrom: ['query:key'] } },
        }),
      ],
      config: { access_log: { enabled: true } },
      child: {},
    });
    try {
      expect((await sendRequest(gateway.ports, { path: '/refused?key=wrong&a=1' })).status).to.equal(401);
      await sendRequest(gateway.ports, { path: '/page?key=secret-key' });
      await gateway.halt('SIGTERM');
    } finally {
      await gateway.stop();
    }
    expect(gateway.child?.output.match(/"path":"[^"]*"/g)).to.deep.equal([
      '"path":"/refused?a=1"',
      '"path":"/page"',
    ]);
  });
});
