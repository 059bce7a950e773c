import { expect } from 'chai';

import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { EMPTY_CONFIGURATION } from '../../../src/shared/ir/proxy-configuration.js';
import { ManagementServer } from '../../../src/operations/management/management-server.js';
import { managementHandlers, probeHandlers } from '../../../src/operations/management/management-handlers.js';
import { Readiness } from '../../../src/operations/management/readiness.js';
import { SecretBytes } from '../../../src/shared/util/secret-bytes.js';

describe('management port', () => {
  let endpoint: ManagementServer;
  let readiness: Readiness;
  let configuration: ProxyConfiguration | undefined;
  let missing: readonly string[];
  let livenessProblem: string | undefined;

  const get = (path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://127.0.0.1:${String(endpoint.port)}${path}`, init);

  beforeEach(async () => {
    missing = [];
    livenessProblem = undefined;
    readiness = new Readiness(() => missing);
    configuration = undefined;
    endpoint = await ManagementServer.listen({
      address: '127.0.0.1',
      port: 0,
      publicHandlers: probeHandlers({ readiness, livenessProblem: () => livenessProblem }),
      handlers: {
        ...managementHandlers({
          configuration: () => configuration,
          statuses: () => [],
          certificates: () => [],
          problems: () => ['a.yaml:1: bad'],
          explain: ({ url }) => configuration && { path: url.pathname },
        }),
        '/fails': () => {
          throw new Error('broken view');
        },
      },
    });
  });

  afterEach(() => endpoint.close());

  it('fails the liveness probe with the reason when a worker cannot be replaced', async () => {
    livenessProblem = 'worker 0 is blocked';
    const response = await get('/trickster/ping');
    expect([response.status, await response.text()]).to.deep.equal([503, 'worker 0 is blocked\n']);
  });

  it('is alive before it is ready', async () => {
    expect((await get('/trickster/ping')).status).to.equal(200);
    const response = await get('/trickster/ready');
    expect([response.status, await response.text()]).to.deep.equal([503, 'not programmed\n']);
  });

  it('is ready once a configuration is served and never again after draining began', async () => {
    readiness.programmed();
    expect((await get('/trickster/ready')).status).to.equal(200);
    readiness.draining();
    readiness.programmed();
    const response = await get('/trickster/ready');
    expect([response.status, await response.text()]).to.deep.equal([503, 'draining\n']);
    expect((await get('/trickster/ping')).status).to.equal(200);
  });

  it('is not ready while only others can serve something, but once it is, it stays so', async () => {
    missing = ['listener https of Gateway infra/edge: its Secret is gone'];
    readiness.programmed();
    const response = await get('/trickster/ready');
    expect(response.status).to.equal(503);
    expect(await response.text()).to.include('listener https of Gateway infra/edge: its Secret is gone');
    missing = [];
    expect((await get('/trickster/ready')).status).to.equal(200);
    missing = ['something'];
    expect((await get('/trickster/ready')).status).to.equal(200);
  });

  it('invariant 9: shows the configuration without private keys', async () => {
    expect((await get('/trickster/config')).status).to.equal(503);
    configuration = {
      ...EMPTY_CONFIGURATION,
      certificates: [{ key: 'Secret/a/b', chain: 'PEM', privateKey: new SecretBytes('KEY') }],
    };
    expect(await (await get('/trickster/config')).json())
      .to.have.property('certificates')
      .deep.equal([{ key: 'Secret/a/b', chain: 'PEM', privateKey: 'redacted' }]);
  });

  it('lists its paths in response to an unknown one', async () => {
    const response = await get('/trickster');
    expect(response.status).to.equal(404);
    expect(await response.text()).to.include('/trickster/ready');
    expect((await get('/trickster/ping', { method: 'POST' })).status).to.equal(405);
    expect((await get('/fails')).status).to.equal(500);
    expect(await (await get('/trickster/problems')).json()).to.deep.equal(['a.yaml:1: bad']);
  });

  it('explains a request once there is a configuration', async () => {
    expect((await get('/trickster/explain?url=http://a/b')).status).to.equal(503);
    configuration = EMPTY_CONFIGURATION;
    expect((await get('/trickster/explain?url=ftp://a/b')).status).to.equal(400);
    expect(await (await get('/trickster/explain?url=http://a/b')).json()).to.deep.equal({ path: '/b' });
  });

  it('reports which port it could not have', async () => {
    const again = ManagementServer.listen({ address: '127.0.0.1', port: endpoint.port, handlers: {} });
    const fault: unknown = await again.catch((error: unknown) => error);
    expect(fault).to.have.property('code', 'ERR_ENVIRONMENT');
    expect(fault)
      .to.have.property('message')
      .that.includes(`127.0.0.1:${String(endpoint.port)}`);
  });
});
