import { expect } from 'chai';

import { textAt } from '../../../src/control-plane/kube/client/json.js';
import { ClusterGateway } from '../../support/app/cluster-gateway.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

describe('the Events of an outage in a cluster [extended]', function () {
  this.timeout(120_000);
  let gateway: ClusterGateway;
  after(() => gateway.stop());

  it('report a lost endpoint, the errors of clients, and the recovery', async () => {
    const [port, closedPort] = [await freePort(), await freePort()];
    const slice = (ready: boolean): object =>
      k8s.endpointSlice(
        'shop/web',
        'web',
        [{ port: closedPort }],
        [{ addresses: ['127.0.0.1'], conditions: { ready } }],
      );
    gateway = await ClusterGateway.start(
      `---\n${k8s.yamlOf([
        k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
        k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
        k8s.manifest('Service', 'shop/web', { selector: { app: 'web' }, ports: [{ port: 80 }] }),
        slice(false),
      ])}`,
    );
    const events = (): readonly string[] =>
      gateway.api.requests
        .filter(({ method, path }) => method === 'POST' && path === '/api/v1/namespaces/shop/events')
        .filter(({ body }) => textAt(body, 'involvedObject', 'uid') === 'uid-web')
        .map(({ body }) => ['type', 'reason', 'message'].map((key) => textAt(body, key)).join(' '));
    for (let count = 0; count < 10; count++)
      expect((await sendRequest(port, { path: '/' })).status).to.equal(503);
    await until(() => events().length >= 2, 100, 60_000);
    gateway.apply(k8s.yamlOf([slice(true)]));
    await until(() => events().includes('Normal Resolved NoEndpoints is resolved'), 100, 60_000);
    expect(events().slice(0, 2)).to.deep.equal([
      'Warning NoEndpoints No endpoint of Service shop/web:80 is ready',
      'Warning HighErrorRate A high share of the requests for the route got a server error in the last minute',
    ]);
  });
});
