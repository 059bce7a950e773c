import { randomBytes } from 'node:crypto';

import { expect } from 'chai';
import { BehaviorSubject } from 'rxjs';

import type { TricksterQuery } from '../../../../src/control-plane/apis/infra/trickster-query.js';
import { refusal } from '../../../../src/control-plane/kube/client/kube-api-error.js';
import type { NextResponse } from '../../../../src/control-plane/queries/query-responder.js';
import { QueryRunner } from '../../../../src/control-plane/queries/query-runner.js';
import { responsesIn } from '../../../../src/control-plane/queries/query-status.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { RecordingLogger } from '../../../support/recording-logger.js';
import { until } from '../../../support/until.js';

const KIND = {
  group: 'trickstercache.org',
  version: 'v1alpha1',
  plural: 'tricksterqueries',
  namespaced: true,
};

class Replica {
  readonly clock = new ManualClock(0);
  readonly log = new RecordingLogger();
  readonly calls: { verb: string; key: string; atMs: number; body?: object }[] = [];
  readonly signals = new Map<string, AbortSignal>();
  isLeader = true;
  failure: number | undefined;
  stored: object = {};
  survey: Promise<void> | undefined;
  respond: NextResponse = () => ({ code: 200, body: '{}' });
  readonly #queries$ = new BehaviorSubject<ReadonlyMap<string, TricksterQuery>>(new Map());
  readonly #call = (verb: string, path: string, body?: object): Promise<unknown> => {
    const key = path.replace(/.*namespaces\/(.*)\/tricksterqueries(\/[^/]+).*/, '$1$2');
    this.calls.push({ verb, key, atMs: this.clock.now(), ...(body && { body }) });
    return this.failure ? Promise.reject(refusal(path, this.failure, {})) : Promise.resolve(this.stored);
  };
  readonly runner = new QueryRunner({
    client: {
      patch: (path, { body }) => this.#call('patch', path, body),
      delete: (path) => this.#call('delete', path),
    },
    findKind: () => KIND,
    replica: 'one',
    replicas: () => Promise.resolve(['one', 'two']),
    responder: {
      isReady: true,
      isOneOfSeveral: false,
      start: async ({ metadata, spec }, signal) => {
        this.signals.set(metadata.name, signal);
        if (spec.command === 'cache') await this.survey;
        return (maxBytes) => this.respond(maxBytes);
      },
    },
    isLeader: () => this.isLeader,
    clock: this.clock,
    logger: this.log.logger,
  });
  readonly done = this.runner.run(this.#queries$);

  create(keys: readonly string[], spec: Partial<TricksterQuery['spec']> = {}): void {
    const added = keys.map((key) => {
      const [namespace, name] = key.split('/');
      const metadata = { namespace, name, uid: `${key}@${this.clock.now()}` };
      return [
        key,
        { metadata, spec: { command: 'status', ttlSeconds: 60, ...spec } } as TricksterQuery,
      ] as const;
    });
    this.#queries$.next(new Map([...this.#queries$.value, ...added]));
  }

  deleteAll(): void {
    this.#queries$.next(new Map());
  }

  /** Compression takes real time, so each tick waits until the runner sleeps. */
  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      await this.clock.advance(0);
      if (this.#queries$.value.size > 0 && !this.isIdle) await until(() => this.clock.sleeping > 0);
      await this.clock.advance(100);
    }
  }

  /** The runner has no query left, and waits without a timer. */
  get isIdle(): boolean {
    return this.calls.filter(({ verb }) => verb === 'delete').length >= this.#queries$.value.size;
  }

  get summary(): readonly string[] {
    return this.calls.map(({ verb, key }) => `${verb} ${key}`);
  }
}

const many = (count: number, keyOf: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => keyOf(index));

describe('QueryRunner', function () {
  this.timeout(30_000);
  let replica: Replica;
  beforeEach(() => (replica = new Replica()));
  afterEach(async () => {
    replica.runner.stop();
    await replica.done;
  });

  it('writes one response, only into that object, and deletes the query when it expires', async () => {
    replica.create(['shop/q'], { ttlSeconds: 2 });
    await replica.pass(1_900);
    expect(replica.summary).to.deep.equal(['patch shop/q']);
    expect(replica.calls[0]?.body).to.have.nested.property('metadata.uid', 'shop/q@0');
    expect(responsesIn(replica.calls[0]?.body)).to.deep.equal([
      { name: 'one', code: 200, body: '{}', peers: ['one', 'two'] },
    ]);
    await replica.pass(2_000);
    expect(replica.summary).to.deep.equal(['patch shop/q', 'delete shop/q']);
  });

  it('leaves deleting and advice to the leader, and a query for another pod to that pod', async () => {
    replica.isLeader = false;
    replica.create(['a/advice'], { command: 'advise', ttlSeconds: 1 });
    replica.create(['b/theirs'], { pod: 'two', ttlSeconds: 1 });
    replica.create(['c/mine'], { command: 'advise', pod: 'one', ttlSeconds: 1 });
    await replica.pass(2_000);
    expect(replica.summary).to.deep.equal(['patch c/mine']);
    expect(responsesIn(replica.calls[0]?.body)[0]?.peers).to.deep.equal(['one']);
  });

  it('responds to another team at once while one has a thousand queries, of which it runs ten', async () => {
    replica.create(many(1_000, (index) => `flood/q${index}`));
    await replica.pass(1_000);
    replica.create(['shop/q']);
    await replica.pass(7_000);
    expect(replica.calls.find(({ key }) => key === 'shop/q')?.atMs).to.be.at.most(1_200);
    const times = replica.calls.filter(({ key }) => key.startsWith('flood/')).map(({ atMs }) => atMs);
    expect(times).to.deep.equal(many(10, String).map((index) => Number(index) * 500));
  });

  it('writes ten times a second at most, for all namespaces together', async () => {
    replica.create(many(50, (index) => `team${index}/q`));
    await replica.pass(2_000);
    expect(replica.calls.filter(({ atMs }) => atMs < 2_000)).to.have.length(20);
  });

  it('pauses a namespace for the bytes that it has written, also if it deletes the query', async () => {
    const body = randomBytes(96 * 1024).toString('base64');
    replica.respond = () => ({ code: 200, body });
    replica.create(['shop/first']);
    await replica.pass(200);
    replica.deleteAll();
    await replica.pass(200);
    replica.create(['shop/second']);
    await replica.pass(5_000);
    expect(replica.calls[1]?.atMs).to.be.within(4_000, 4_500);
  });

  it('counts the whole object for each write', async () => {
    replica.stored = { metadata: { annotations: { large: 'x'.repeat(128 * 1024) } } };
    replica.respond = () => ({ code: 202, body: '{}' });
    replica.create(['shop/tail']);
    await replica.pass(5_000);
    expect(replica.calls.map(({ atMs }) => atMs)).to.deep.equal([0, 4_100]);
  });

  it('responds to others during a slow cache report, and runs one report at a time', async () => {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    replica.survey = promise;
    replica.create(['slow/first', 'slow/second', 'blog/third'], { command: 'cache' });
    replica.create(['shop/status']);
    await replica.pass(2_000);
    expect(replica.summary).to.deep.equal(['patch shop/status']);
    expect([...replica.signals.keys()]).to.deep.equal(['first', 'status']);
    resolve(undefined);
    await replica.pass(7_000);
    expect(replica.summary.slice(1)).to.have.members(['patch slow/first', 'patch blog/third']);
    await replica.pass(2_000);
    expect(replica.summary.at(-1)).to.equal('patch slow/second');
  });

  it('replaces a response that is too large with an error', async () => {
    replica.respond = () => ({ code: 200, body: randomBytes(300 * 1024).toString('base64') });
    replica.create(['shop/q']);
    await replica.pass(200);
    expect(responsesIn(replica.calls[0]?.body)[0]).to.include({ code: 413 });
  });

  it('keeps a response while the write is forbidden, and gives up when the object is gone', async () => {
    let count = 0;
    replica.respond = () => ({ code: 202, body: String(count++) });
    replica.failure = 403;
    replica.create(['shop/q']);
    await replica.pass(4_000);
    replica.failure = 404;
    await replica.pass(4_000);
    expect(replica.calls.map(({ body }) => responsesIn(body)[0]?.body)).to.deep.equal(['0', '0']);
    expect(replica.log.messages).to.deep.equal(['TricksterQuery update failed']);
    expect(replica.signals.get('q')?.aborted).to.equal(true);
  });

  it('ends a running query when it is deleted, replaced or expired', async () => {
    replica.isLeader = false;
    replica.respond = () => undefined;
    replica.create(['a/replaced', 'b/deleted']);
    replica.create(['c/expired'], { ttlSeconds: 1 });
    await replica.pass(500);
    const signals = ['replaced', 'expired', 'deleted'].map((name) => replica.signals.get(name));
    const states = () => signals.map((signal) => signal?.aborted);
    expect(states()).to.deep.equal([false, false, false]);
    replica.create(['a/replaced']);
    await replica.pass(1_000);
    expect(states()).to.deep.equal([true, true, false]);
    replica.deleteAll();
    await replica.pass(200);
    expect(states()).to.deep.equal([true, true, true]);
  });
});
