import { expect } from 'chai';

import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import type { CachePurge } from '../../../../src/control-plane/apis/infra/cache-purge.js';
import { keyOf } from '../../../../src/control-plane/apis/meta.js';
import type { PurgeRequest, PurgeResult } from '../../../../src/shared/ir/purge-request.js';
import { DiskCatchUp } from '../../../../src/control-plane/purges/disk-catch-up.js';
import { CachePurges } from '../../../../src/control-plane/purges/cache-purges.js';
import type { FinishedPurge, ReplicaResult } from '../../../../src/control-plane/purges/purge-report.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { ManualClock, settled } from '../../../support/manual-clock.js';
import { purgeRequest } from '../../../support/purge-request.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import { purgeOf } from './purge-of.js';
import { configurationOf } from './served-routes.js';

describe('CachePurges', () => {
  const setup = (cluster = EMPTY_CLUSTER) => {
    const requests: PurgeRequest[] = [];
    const reported: ReplicaResult[] = [];
    const finished = new Map<string, FinishedPurge>();
    const faults: Error[] = [];
    const clock = new ManualClock();
    const purges = new CachePurges({
      purger: {
        purge: (request): Promise<PurgeResult> => {
          const fault = faults.shift();
          if (fault) return Promise.reject(fault);
          requests.push(request);
          return Promise.resolve({ objects: 3 });
        },
      },
      reports: {
        finished: ({ metadata }) => finished.get(metadata.name),
        report: (_, result) => reported.push(result),
      },
      clock,
      logger: createLogger('silent'),
    });
    const publish = async (...objects: readonly CachePurge[]): Promise<void> => {
      const configuration = configurationOf({ shop: ['shop.test'], blog: ['blog.test'] });
      const all = new Map(objects.map((purge) => [keyOf(purge), purge]));
      purges.publish({ cluster: { ...cluster, CachePurge: all }, configuration });
      await settled();
    };
    return { requests, reported, finished, faults, clock, publish, purges };
  };

  it('are carried out once each, for their own namespace', async () => {
    const { publish, requests, reported } = setup();
    const one = purgeOf('one', { tags: ['a'] });
    await publish(one);
    await publish({ ...one, metadata: { ...one.metadata, labels: { seen: 'yes' } } });
    expect(requests).to.deep.equal([purgeRequest({ tags: ['a'], namespace: 'shop' })]);
    expect(reported).to.deep.equal([{ result: 'Purged', objects: 3 }]);
    const successor = { ...one, metadata: { ...one.metadata, uid: 'another' } };
    await publish(successor);
    expect(requests).to.have.length(2);
  });

  for (const [other, namespace, spec, expected] of [
    ['trickstercache.org/team', 'shop', { hosts: ['team.test'] }, []],
    ['trickstercache.org/team', 'shop', { hosts: ['team.test', 'shop.test'] }, ['Purged']],
    ['trickstercache.org/team', 'shop', { hosts: ['typo.test'] }, ['Refused']],
    ['trickstercache.org/team', 'shop', { tags: ['a'] }, ['Purged']],
    ['trickstercache.org/team', 'team', { tags: ['a'] }, []],
    ['example.com/another-product', 'shop', { hosts: ['team.test'] }, ['Refused']],
    ['example.com/another-product', 'team', { tags: ['a'] }, ['Purged']],
  ] as const)
    it(`report ${expected[0] ?? 'nothing'} for ${JSON.stringify(spec)} in ${namespace}, if ${other} serves team.test`, async () => {
      const objects = [
        ...['trickstercache.org/gateway-controller', other].map((controllerName, index) => ({
          kind: 'GatewayClass',
          metadata: { name: `class-${String(index)}` },
          spec: { controllerName },
        })),
        { kind: 'HTTPRoute', metadata: { namespace, name: 'team' }, spec: { hostnames: ['team.test'] } },
      ];
      const { publish, reported } = setup(clusterFrom(objects.map((one) => objectFrom(one, 'strict'))));
      const purge = purgeOf('one', spec);
      await publish({ ...purge, metadata: { ...purge.metadata, namespace } });
      expect(reported.map(({ result }) => result)).to.deep.equal(expected);
    });

  it('are not caught up until each has been tried', async () => {
    const { publish, purges, faults } = setup();
    faults.push(new Error('no tier'));
    const publishing = publish(purgeOf('one', { tags: ['a'] }), purgeOf('two', { tags: ['b'] }));
    expect(purges.isCaughtUp).to.equal(false);
    await publishing;
    expect(purges.isCaughtUp).to.equal(true);
  });

  it('have their results in this process, where objects are files', async () => {
    const { publish, purges } = setup();
    await publish(purgeOf('one', { tags: ['a'] }), purgeOf('two', { hosts: ['blog.test'] }));
    const output = purges.statuses().map(({ object, status }) => [object.name, JSON.stringify(status)]);
    expect(output[0]?.[0]).to.equal('one');
    expect(output[0]?.[1]).to.contain('3 stored responses removed in 1 replica.');
    expect(output[1]?.[1]).to.contain('Refused');
    await publish();
    expect(purges.statuses()).to.deep.equal([]);
  });

  it('mean what was stored until they were over, for a process that comes later', async () => {
    const { publish, requests, finished } = setup();
    finished.set('old', { atMs: 17 });
    await publish(purgeOf('old', { everything: true }));
    expect(requests).to.deep.equal([purgeRequest({ everything: true, namespace: 'shop', atMs: 17 })]);
  });

  it('stay complete in a later process, although their route has been deleted', async () => {
    const { publish, requests, finished, purges } = setup();
    finished.set('old', { atMs: 17 });
    await publish(purgeOf('old', { hosts: ['deleted.test'] }));
    expect(JSON.stringify(purges.statuses())).to.contain('"reason":"Purged"').and.not.to.contain('Refused');
    expect(requests).to.deep.equal([purgeRequest({ hosts: ['deleted.test'], namespace: 'shop', atMs: 17 })]);
  });

  it('stay refused in a later process, although a route now serves their host', async () => {
    const { publish, requests, finished, purges } = setup();
    finished.set('old', { atMs: 17, refusal: 'no route serves shop.test' });
    await publish(purgeOf('old', { hosts: ['shop.test'] }));
    expect(JSON.stringify(purges.statuses())).to.contain('Nothing was purged: no route serves shop.test.');
    expect(requests).to.deep.equal([]);
  });

  it('are refused as a whole when another namespace serves a host of them', async () => {
    const { publish, requests, reported } = setup();
    await publish(purgeOf('one', { tags: ['a'], urls: ['https://blog.test/'] }));
    expect(requests).to.deep.equal([]);
    expect(reported).to.have.length(1);
    expect(reported[0]).to.have.property('result', 'Refused');
    expect(reported[0])
      .to.have.property('message')
      .that.contains('no route in namespace shop serves blog.test');
  });

  it('are not repeated while their time cannot be recorded', async () => {
    const [clock, logger] = [new ManualClock(), createLogger('silent')];
    const reported: string[] = [];
    let [purged, writes] = [0, 0];
    const purger = new DiskCatchUp({
      diskCaches: ['disk'],
      hasReplicas: true,
      cachePurges: { isCaughtUp: true },
      seen: { read: () => Promise.resolve([]), write: () => Promise.resolve() },
      clock,
      logger,
      purger: { purge: () => Promise.resolve({ objects: ++purged }) },
      times: {
        read: () => Promise.resolve([]),
        record: () => (++writes < 3 ? Promise.reject(new Error('unavailable')) : Promise.resolve()),
      },
    });
    new CachePurges({
      purger,
      clock,
      logger,
      reports: { finished: () => undefined, report: (_, { result }) => reported.push(result) },
    }).publish({
      cluster: {
        ...EMPTY_CLUSTER,
        CachePurge: new Map([['shop/one', purgeOf('one', { everything: true })]]),
      },
      configuration: configurationOf({ shop: ['shop.test'] }),
    });
    await settled();
    await clock.advance(10_000);
    expect(reported).to.deep.equal(['Failed', 'Failed', 'Purged']);
    expect(purged).to.equal(1);
  });

  it('are tried again after a failure, as long as they are there', async () => {
    const { publish, requests, reported, faults, clock, purges } = setup();
    faults.push(new Error('no worker'), new Error('no worker'));
    await publish(purgeOf('one', { tags: ['a'] }));
    expect(reported).to.deep.equal([{ result: 'Failed', message: 'no worker' }]);
    await clock.advance(10_000);
    expect(requests).to.have.length(1);
    faults.push(new Error('no worker'));
    await publish(purgeOf('two', { tags: ['a'] }));
    await publish();
    await clock.advance(60_000);
    expect(requests).to.have.length(1);
    purges.stop();
    expect(clock.sleeping).to.equal(0);
  });
});
