import { spawn } from 'node:child_process';

import { expect } from 'chai';

import { freePorts } from '../../support/free-ports.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

const API = 'apiVersion: gateway.networking.k8s.io/v1';

describe('An API key in the query', () => {
  const directory = new TemporaryDirectory();

  after(() => {
    directory.remove();
  });

  it('is left out of the access log', async () => {
    const [port, management, metrics] = await freePorts(3);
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
    const gateway = spawn(
      process.execPath,
      ['dist/src/main.js', 'run', '--workers', '1', '--config', config, '--source', source],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    );
    const ended = once(gateway, 'close');
    let log = '';
    gateway.stdout.setEncoding('utf8').on('data', (text: string) => (log += text));
    const get = (url: string) => fetch(url).catch(() => undefined);
    try {
      await until(
        async () => (await get(`http://127.0.0.1:${management}/trickster/ready`))?.ok === true,
        50,
        50_000,
      );
      expect((await get(`http://127.0.0.1:${port}/refused?key=wrong&a=1`))?.status).to.equal(401);
      await get(`http://127.0.0.1:${port}/page?key=secret-key`);
    } finally {
      gateway.kill('SIGTERM');
    }
    await ended;
    expect(log.match(/"path":"[^"]*"/g)).to.deep.equal(['"path":"/refused?a=1"', '"path":"/page"']);
  });
});
