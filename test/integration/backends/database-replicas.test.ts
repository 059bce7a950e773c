import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { gatewayOf, policyOf, requestSite, routeOf, serviceOf } from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { modelPrometheus } from '../../support/engine/model-prometheus.js';
import { freePort } from '../../support/free-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once } from '../../support/until.js';

const THEN = 1_700_000_000;
const QUERIES = Array.from({ length: 24 }, (_, index) => `metric_${index}`);

describe('range queries to a Service with two replicas', function () {
  this.timeout(120_000);
  const replicas = [modelPrometheus(), modelPrometheus()];
  const servers = replicas.map(({ listener }) => createServer(listener));
  let gateway: TestGateway;
  let port = 0;
  let end = THEN;

  before(async () => {
    for (const server of servers) await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoints = servers.map((server) => server.address() as AddressInfo);
    const site = (name: string, cache = {}): object[] => [
      ...serviceOf(name, endpoints),
      routeOf(name),
      policyOf(
        'HTTPRoute',
        name,
        { provider: 'prometheus', timeSeries: { selfCheck: false }, ...cache },
        'Cache',
      ),
    ];
    port = await freePort();
    const objects = [
      ...BASIC_OBJECTS,
      gatewayOf(port),
      ...['plain', 'ejecting', 'rr', 'unused'].flatMap((name) => site(name)),
      ...site('sticky', { sticky: 'table' }),
      policyOf('Service', 'ejecting', { backends: { ejection: { consecutiveErrors: 5 } } }),
      policyOf('Service', 'rr', { backends: { balancing: { algorithm: 'rr' } } }),
    ];
    gateway = await startGateway({ objects, config: { engine: { workers: 2 } } });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close().closeAllConnections();
  });

  /** Refreshes each graph three times, and returns the distinct sets of replicas that a graph came from. */
  async function sourcesOf(name: string): Promise<readonly string[]> {
    const sources = new Set<string>();
    const headers = { 'content-type': 'application/x-www-form-urlencoded', connection: 'close' };
    for (const query of QUERIES) {
      for (let refresh = 0; refresh < 3; refresh++) {
        const body = `query=${query}&step=15&start=${THEN}&end=${(end += 15)}`;
        expect(
          (await requestSite({ port, name, path: '/api/v1/query_range', body, headers })).status,
        ).to.equal(200);
      }
      sources.add(
        replicas.flatMap(({ requests }, index) => (requests.splice(0).length > 0 ? index : [])).join(),
      );
    }
    return [...sources].sort();
  }

  it('take each graph from one replica, and use both', async () => {
    for (const name of ['plain', 'ejecting']) expect(await sourcesOf(name), name).to.deep.equal(['0', '1']);
  });

  it('follow a configured algorithm or session', async () => {
    expect(await sourcesOf('rr')).to.deep.equal(['0,1']);
    expect((await sourcesOf('sticky')).join()).to.be.oneOf(['0', '1']);
  });

  it('fail over when a replica is gone', async () => {
    const closed = once(servers[0]!, 'close');
    servers[0]!.close().closeAllConnections();
    await closed;
    // This Service has no idle connection, whose close could cross a request.
    expect(await sourcesOf('unused')).to.deep.equal(['1']);
  });
});
