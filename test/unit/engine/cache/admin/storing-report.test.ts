import { expect } from 'chai';
import { type StoringUpdate, STORING } from '../../../../../src/engine/cache/admin/storing-record.js';
import { StoringReport } from '../../../../../src/engine/cache/admin/storing-report.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { CacheHarness } from '../../../../support/engine/cache-harness.js';

describe('the report of storing', () => {
  /** Two workers, each with a cache of its own, and what the main thread makes of their updates. */
  const setup = () => {
    const listeners: ((update: StoringUpdate) => void)[] = [];
    const bus = new BusNode();
    bus.join({
      notify: () => undefined,
      onBusMessage: (listener) =>
        listeners.push((value) => {
          listener({ topic: STORING.name, value: structuredClone(value), keepsLast: false });
        }),
    });
    const report = new StoringReport(bus);
    let update = 0;
    let changes = 0;
    report.onChange = () => changes++;
    const worker = () =>
      new CacheHarness({
        onStoring: (each) => {
          update++;
          for (const listener of listeners) listener(each);
        },
      });
    return { report, workers: [worker(), worker()] as const, counts: () => ({ update, changes }) };
  };
  const refusals = (report: StoringReport) => report.states.map(({ refusal }) => refusal);

  it('names the reason that was seen most over all workers', () => {
    const { report, workers, counts } = setup();
    const [one, two] = workers;
    for (let i = 0; i < 4; i++)
      one.sendRequest({ target: `/${i}` }, { headers: { 'cache-control': 'private' } });
    expect(refusals(report), 'too few answers to say anything').to.deep.equal([]);
    for (let i = 0; i < 16; i++) two.sendRequest({ target: `/${i}` });
    expect(refusals(report)).to.deep.equal(['no-lifetime']);
    expect(counts(), 'told ever more rarely').to.deep.equal({ update: 8, changes: 2 });
  });

  it('is content for good as soon as one response was stored', () => {
    const { report, workers, counts } = setup();
    const [one, two] = workers;
    for (let i = 0; i < 8; i++) one.sendRequest({ target: `/${i}` });
    expect(refusals(report)).to.deep.equal(['no-lifetime']);
    two.sendRequest({ target: '/a' }, { headers: { 'cache-control': 'max-age=60' } });
    expect(refusals(report)).to.deep.equal([undefined]);
    const { update } = counts();
    for (let i = 0; i < 99; i++) two.sendRequest({ target: `/${i}` });
    expect(refusals(report)).to.deep.equal([undefined]);
    expect(counts().update, 'nothing more to tell').to.equal(update);
  });

  it('does not count errors', () => {
    const { report, workers } = setup();
    for (let i = 0; i < 20; i++) workers[0].sendRequest({ target: `/${i}` }, { status: 500 });
    expect(refusals(report)).to.deep.equal([]);
    for (let i = 0; i < 20; i++) workers[0].sendRequest({ target: `/${i}` });
    expect(refusals(report)).to.deep.equal(['no-lifetime']);
  });
});
