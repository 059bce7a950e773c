import { expect } from 'chai';

import { BASIC_OBJECTS, gatewayOn } from '../../support/basic-objects.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';

const [CLASS, POOL] = BASIC_OBJECTS;
const PARAMETERS = { name: 'controls', namespace: 'trickster-gateway' };

describe('the IP ACL, rate limiter and error pages in the parameters of a GatewayClass', () => {
  const app = new FixtureService('app', [
    ({ url, socket }, response) => (url === '/broken' ? socket.destroy() : response.end('app')),
  ]);
  let gateway: TestGateway;

  before(async () => {
    const objects = [
      POOL!,
      {
        ...CLASS,
        spec: {
          controllerName: 'trickstercache.org/gateway-controller',
          parametersRef: { group: '', kind: 'ConfigMap', ...PARAMETERS },
        },
      },
      k8s.configMap('trickster-gateway/controls', {
        ip_acl_name: 'office',
        rate_limiter_name: 'fair',
        error_pages_name: 'friendly',
      }),
      k8s.httpRoute('shop/app', 'gw', [k8s.ruleTo('app')]),
      await app.start(),
    ];
    gateway = await startGateway({
      objects: ({ http }) => [...objects, ...gatewayOn(http, 'TCP')],
      config: {
        listeners: { default: { trusted_proxies: ['127.0.0.1'] } },
        ip_acls: { office: { allow: ['192.0.2.0/24'] } },
        rate_limiters: { fair: { limit: 2, window: '1h' } },
        error_pages: { friendly: { '5xx': { body: 'We are sorry.' } } },
      },
    });
  });
  after(async () => {
    await gateway.stop();
    app.stop();
  });

  const send = (client: string, path = '/') =>
    sendRequest(gateway.ports, { host: 'shop.test', path, headers: { 'x-forwarded-for': client } });

  async function statusesOf(...clients: string[]): Promise<number[]> {
    const statuses = [];
    for (const client of clients) statuses.push((await send(client)).status);
    return statuses;
  }

  it('allow only the clients of the IP ACL', async () => {
    expect(await statusesOf('192.0.2.1', '198.51.100.1')).to.deep.equal([200, 403]);
  });

  it('limit the rate of each client', async () => {
    const statuses = await statusesOf('192.0.2.2', '192.0.2.2', '192.0.2.2', '192.0.2.3');
    expect(statuses).to.deep.equal([200, 200, 429, 200]);
  });

  it("replace the gateway's error with the error page", async () => {
    expect(await send('192.0.2.4', '/broken')).to.include({ status: 503, body: 'We are sorry.' });
  });
});
