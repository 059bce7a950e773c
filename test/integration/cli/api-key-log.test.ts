import { expect } from 'chai';

import { freePorts } from '../../support/free-ports.js';
import { launchGateway } from '../../support/launch-gateway.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

const API = 'apiVersion: gateway.networking.k8s.io/v1';

describe('An API key in the query', () => {
  const directory = new TemporaryDirectory();

  after(() => {
    directory.remove();
  });

  it('is left out of the access log', async () => {
    const [port, management = 0, metrics] = await freePorts(3);
    const source = directory.write(
      'site.yaml',
      `{${API}, kind: GatewayClass, metadata: {name: c}, spec: {controllerName: trickstercache.org/gateway-controller}}
---
{${API}, kind: Gateway, metadata: {name: g}, spec: {gatewayClassName: c, listeners: [{name: http, port: ${port}, protocol: HTTP}]}}
---
{${API}, kind: HTTPRoute, metadata: {name: r}, spec: {parentRefs: [{name: g}], rules: [{}]}}
---
{apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {ann: secret-key}}
---
{apiVersion: trickstercache.org/v1alpha1, kind: TricksterTrafficPolicy, metadata: {name: p}, spec: {targetRefs: [{kind: HTTPRoute, name: r}], authentication: {apiKey: {keysFrom: [{name: keys}], tokenFrom: ['query:key']}}}}`,
    );
    const config = directory.write(
      'config.yaml',
      `{mgmt: {listen_port: ${management}}, metrics: {listen_port: ${metrics}}, access_log: {enabled: true}}`,
    );
    const gateway = await launchGateway(
      ['run', '--workers', '1', '--config', config, '--source', source],
      management,
    );
    const get = (url: string) => fetch(url).catch(() => undefined);
    try {
      expect((await get(`http://127.0.0.1:${port}/refused?key=wrong&a=1`))?.status).to.equal(401);
      await get(`http://127.0.0.1:${port}/page?key=secret-key`);
    } finally {
      await gateway.stop('SIGTERM');
    }
    expect(gateway.output.match(/"path":"[^"]*"/g)).to.deep.equal([
      '"path":"/refused?a=1"',
      '"path":"/page"',
    ]);
  });
});
