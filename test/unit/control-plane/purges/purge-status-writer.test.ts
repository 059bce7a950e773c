import { expect } from 'chai';
import { BehaviorSubject } from 'rxjs';

import { valueAt } from '../../../../src/control-plane/kube/client/json.js';
import type { Leadership } from '../../../../src/control-plane/kube/election/leadership.js';
import type { ObjectEvent } from '../../../../src/control-plane/kube/events/event-recorder.js';
import { StatusCache } from '../../../../src/control-plane/kube/watch/status-cache.js';
import { PurgeStatusWriter } from '../../../../src/control-plane/purges/purge-status-writer.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { MemoryApi } from '../../../support/kube/memory-api.js';
import { ManualClock, settled } from '../../../support/manual-clock.js';
import { purgeOf } from './purge-of.js';

const KIND = { group: 'trickstercache.org', version: 'v1alpha1', plural: 'cachepurges', namespaced: true };
const PATH = '/apis/trickstercache.org/v1alpha1/namespaces/shop/cachepurges/release';
const PURGE = purgeOf('release', { tags: ['a'] });
const TERM = { number: 1, signal: new AbortController().signal, isCurrent: () => true };

/** Replicas of one Deployment before one API server. */
class Replicas {
  readonly clock = new ManualClock();
  readonly api = new MemoryApi();
  readonly events: ObjectEvent[] = [];
  names: readonly string[] | undefined = ['a', 'b'];
  readonly #writers: PurgeStatusWriter[] = [];

  constructor() {
    this.api.put(PATH, PURGE);
  }

  start(replica: string, isLeading: boolean): { writer: PurgeStatusWriter; lead: () => void } {
    const leading: Leadership = { leading: true, term: TERM };
    const leadership$ = new BehaviorSubject<Leadership>(isLeading ? leading : { leading: false });
    const statuses = new StatusCache('c');
    const writer = new PurgeStatusWriter({
      client: this.api,
      statuses,
      findKind: () => KIND,
      leadership$,
      replica,
      replicas: () => {
        // As a watch would have told by then.
        statuses.observer('CachePurge').seen('shop/release', this.api.objects.get(PATH));
        return Promise.resolve(this.names);
      },
      recorder: { record: (event) => this.events.push(event) > 0 },
      clock: this.clock,
      logger: createLogger('silent'),
    });
    statuses.observer('CachePurge').seen('shop/release', this.api.objects.get(PATH));
    writer.follow(new Map([['shop/release', PURGE]]));
    writer.start();
    this.#writers.push(writer);
    return {
      writer,
      lead: () => {
        leadership$.next(leading);
      },
    };
  }

  stop(): void {
    for (const writer of this.#writers) writer.stop();
    expect(this.clock.sleeping, 'timers left').to.equal(0);
  }

  get status(): unknown {
    return valueAt(this.api.objects.get(PATH), 'status');
  }

  get verdict(): unknown {
    const conditions = valueAt(this.status, 'conditions');
    const [first] = Array.isArray(conditions) ? (conditions as unknown[]) : [];
    return [valueAt(first, 'status'), valueAt(first, 'reason'), valueAt(first, 'message')];
  }
}

describe('PurgeStatusWriter', () => {
  let replicas: Replicas;
  beforeEach(() => {
    replicas = new Replicas();
  });
  afterEach(() => {
    replicas.stop();
  });

  it('reports it is complete when every replica has reported it, and deletes it when its time is over', async () => {
    const a = replicas.start('a', true);
    const b = replicas.start('b', false);
    a.writer.report(PURGE, { result: 'Purged', objects: 2 });
    await settled();
    expect(replicas.verdict).to.deep.equal(['False', 'Waiting', 'Waiting for b.']);
    b.writer.report(PURGE, { result: 'Purged', objects: 1 });
    await replicas.clock.advance(2_000);
    expect(replicas.verdict).to.deep.equal(['True', 'Purged', '3 stored responses removed in 2 replicas.']);
    expect(replicas.status)
      .to.have.property('replicas')
      .that.containSubset([
        { name: 'a', result: 'Purged', objects: 2 },
        { name: 'b', result: 'Purged', objects: 1 },
      ]);
    expect(replicas.events.map(({ type, reason }) => [type, reason])).to.deep.equal([['Normal', 'Purged']]);
    await replicas.clock.advance(55_000);
    expect(replicas.api.objects.size).to.equal(1);
    await replicas.clock.advance(10_000);
    expect(replicas.api.objects.size).to.equal(0);
  });

  it('reports what is wrong, as an Event too', async () => {
    replicas.names = ['a'];
    const { writer } = replicas.start('a', true);
    writer.report(PURGE, { result: 'Refused', message: 'no route serves x.test' });
    await settled();
    expect(replicas.verdict).to.deep.equal([
      'False',
      'Refused',
      'Nothing was purged: no route serves x.test.',
    ]);
    expect(replicas.status).to.have.property('completionTime');
    expect(replicas.events.map(({ type, reason }) => [type, reason])).to.deep.equal([
      ['Warning', 'PurgeRefused'],
    ]);
  });

  it('does not wait for a replica that has gone, and goes on when another one leads', async () => {
    const a = replicas.start('a', false);
    a.writer.report(PURGE, { result: 'Purged', objects: 1 });
    await replicas.clock.advance(5_000);
    expect(replicas.status, 'who does not lead does not judge').to.not.have.property('conditions');
    a.lead();
    await replicas.clock.advance(1_000);
    expect(replicas.verdict).to.include('Waiting for b.');
    replicas.names = ['a'];
    await replicas.clock.advance(1_000);
    expect(replicas.verdict).to.deep.equal(['True', 'Purged', '1 stored response removed in 1 replica.']);
  });

  it('does not count a replica that failed and has gone', async () => {
    const a = replicas.start('a', true);
    const b = replicas.start('b', false);
    a.writer.report(PURGE, { result: 'Purged', objects: 1 });
    b.writer.report(PURGE, { result: 'Failed', message: 'Redis is gone' });
    await replicas.clock.advance(1_000);
    expect(replicas.verdict).to.deep.equal(['False', 'Waiting', 'b is retrying: Redis is gone.']);
    replicas.names = ['a'];
    await replicas.clock.advance(1_000);
    expect(replicas.verdict).to.deep.equal(['True', 'Purged', '1 stored response removed in 1 replica.']);
    expect(replicas.status).to.have.property('replicas').with.length(1);
  });

  it('leaves a successor of the same name alone', async () => {
    const { writer } = replicas.start('a', true);
    const before = replicas.api.calls.length;
    const successor = { ...PURGE, metadata: { ...PURGE.metadata, uid: 'another' } };
    writer.report(successor, { result: 'Purged', objects: 1 });
    await replicas.clock.advance(1_000);
    expect(replicas.api.calls.slice(before)).to.deep.equal([]);
    writer.report(PURGE, { result: 'Purged', objects: 1 });
    await replicas.clock.advance(1_000);
    expect(replicas.status).to.have.property('replicas').with.length(1);
  });
});
