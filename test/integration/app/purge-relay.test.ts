import { expect } from 'chai';

import { PurgeRelay, RELAY_PATH } from '../../../src/app/purge-relay.js';
import { listReplicas, replicaNames } from '../../../src/control-plane/purges/replica-names.js';
import type { PurgeRequest } from '../../../src/shared/ir/purge-request.js';
import { ManagementServer } from '../../../src/operations/management/management-server.js';
import { freePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';

const REQUEST: PurgeRequest = {
  urls: [],
  prefixes: [],
  hosts: ['a.test'],
  tags: [],
  everything: false,
  soft: false,
  scope: 'shop/blog',
  pattern: 'news',
};

describe('the relay of PURGE requests', () => {
  const servers = new Map<string, ManagementServer>();
  const purged: [string, PurgeRequest][] = [];
  const relayOf = (self: string, keys: readonly string[], names?: readonly string[]): PurgeRelay =>
    new PurgeRelay({
      self,
      keys: () => keys,
      replicas: () => Promise.resolve(names?.map((name) => ({ name, address: '127.0.0.1' }))),
      portOf: ({ name }) => servers.get(name)?.port ?? 0,
      purger: {
        purge: (request) => {
          purged.push([self, request]);
          return self === 'broken' ? Promise.reject(new Error('no worker')) : Promise.resolve({ objects: 2 });
        },
      },
    });

  before(async () => {
    for (const [name, keys] of Object.entries({
      a: ['aa'],
      b: ['bb', 'aa'],
      foreign: ['cc'],
      broken: ['aa'],
    })) {
      const relay = relayOf(name, keys);
      const signedActions = { [RELAY_PATH]: (parameters: URLSearchParams) => relay.receive(parameters) };
      servers.set(
        name,
        await ManagementServer.listen({ address: '127.0.0.1', port: 0, handlers: {}, signedActions }),
      );
    }
  });
  beforeEach(() => (purged.length = 0));
  after(() => Promise.all([...servers.values()].map((server) => server.close())));

  it('purges every other replica, also while keys are rotated', async () => {
    expect(await relayOf('a', ['aa'], ['a', 'b']).send(REQUEST)).to.deep.equal({
      replicas: 1,
      objects: 2,
      problems: [],
    });
    expect(purged).to.deep.equal([['b', REQUEST]]);
  });

  it('names each replica that was not purged, and accepts no message with another key', async () => {
    const { replicas, problems } = await relayOf('a', ['aa'], ['b', 'foreign', 'broken']).send(REQUEST);
    expect(replicas).to.equal(1);
    expect(problems.join('\n')).to.match(
      /foreign was not purged: status 403.*\n.*broken was not purged: status 500: no worker/,
    );
    expect(purged.map(([name]) => name)).not.to.include('foreign');
  });

  describe('with an unready replica', function () {
    this.timeout(30_000);
    const service = { namespace: 'system', name: 'gateway' };
    const endpoints = [{ addresses: ['127.0.0.1'], conditions: { ready: false }, targetRef: { name: 'b' } }];
    const client = { list: () => Promise.resolve({ items: [{ endpoints }] }) } as never;
    const relayTo = (portOf: () => number): PurgeRelay =>
      new PurgeRelay({
        self: 'a',
        keys: () => ['aa'],
        replicas: () => listReplicas(client, service),
        portOf,
        purger: { purge: () => Promise.resolve({ objects: 0 }) },
      });

    it('purges it too, although a CachePurge does not wait for it', async () => {
      expect((await relayTo(() => servers.get('b')!.port).send(REQUEST)).problems).to.deep.equal([]);
      await until(() => purged.length > 0, 20, 20_000);
      expect(purged[0]).to.deep.equal(['b', REQUEST]);
      expect(await replicaNames(client, service)).to.deep.equal([]);
    });

    it('succeeds if no process listens', async () => {
      const port = await freePort();
      expect(await relayTo(() => port).send(REQUEST)).to.deep.equal({
        replicas: 0,
        objects: 0,
        problems: [],
      });
    });

    it('repeats what it has missed, and widens only the purges of a policy with too many', async () => {
      let server = 'foreign';
      const relay = relayTo(() => servers.get(server)!.port);
      expect((await relay.send(REQUEST)).problems).to.deep.equal([]);
      for (let i = 0; i < 101; i++) await relay.send({ ...REQUEST, scope: 'cms/busy' });
      server = 'b';
      await until(() => purged.length === 2, 20, 20_000);
      expect(purged.map(([, { scope, everything }]) => [scope, everything])).to.deep.equal([
        ['shop/blog', false],
        ['cms/busy', true],
      ]);
    });
  });

  it('reports it if the replicas are unknown', async () => {
    expect((await relayOf('a', ['aa']).send(REQUEST)).problems.join()).to.contain('published_service');
  });
});
