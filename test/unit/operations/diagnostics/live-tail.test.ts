import { PassThrough } from 'node:stream';

import { expect } from 'chai';

import { TailHub } from '../../../../src/operations/diagnostics/tail-hub.js';
import { RequestTail, TAIL_BATCHES } from '../../../../src/engine/observability/tail/request-tail.js';
import { subjectOfKept } from '../../../../src/engine/observability/tail/tail-subject.js';
import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { maskUrl } from '../../../../src/shared/formats/http/mask-url.js';
import type { TailEntry } from '../../../../src/shared/ir/tail.js';
import type { TailLine } from '../../../../src/operations/management/api/tail.js';
import { tailReply } from '../../../../src/operations/management/tail-handler.js';
import { workerBusOf } from '../../../support/linked-buses.js';
import { settled } from '../../../support/manual-clock.js';

const ENTRY: TailEntry = {
  atMs: 0,
  client: '',
  method: 'GET',
  host: '',
  path: '/',
  status: 200,
  durationMs: 1,
  bytes: 0,
};
const subjectOf = (route: string) => subjectOfKept({ entry: { ...ENTRY, route } });

describe('the live tail', () => {
  it('is active in a worker only while a stream is open, also in a worker that starts later', () => {
    const main = new BusNode();
    const first = new RequestTail(workerBusOf(main));
    expect(first.isActive).to.equal(false);
    const close = new TailHub(main, () => []).open({}, () => undefined);
    let later: RequestTail | undefined;
    workerBusOf(main, (bus) => (later = new RequestTail(bus)));
    expect([first.isActive, later?.isActive]).to.deep.equal([true, true]);
    close();
    expect([first.isActive, later?.isActive]).to.deep.equal([false, false]);
  });

  it('filters before it limits, and counts what it leaves out', async () => {
    const main = new BusNode();
    const [worker, hub] = [new RequestTail(workerBusOf(main)), new TailHub(main, () => [])];
    const alive = setInterval(() => undefined, 1000);
    const [entries, dropped] = await new Promise<[readonly TailEntry[], number]>((resolve) => {
      hub.open({ routePrefixes: hub.routePrefixes('Ingress/shop/web')! }, (...batch) => {
        resolve(batch);
      });
      for (let i = 0; i < 500; i++) worker.add(subjectOf('HTTPRoute/shop/ingress:web2@Gateway/a/b'));
      for (let i = 0; i < 40; i++) worker.add(subjectOf('HTTPRoute/shop/ingress:web:1@Gateway/a/b'));
    });
    clearInterval(alive);
    expect([entries.length, dropped, entries[0]?.route]).to.deep.equal([25, 15, 'Ingress/shop/web']);
  });

  it('passes 100 requests per second from all workers together, to at most 8 streams', () => {
    const main = new BusNode();
    const hub = new TailHub(
      main,
      () => [],
      () => 5_000,
    );
    const totals = { entries: 0, dropped: 0 };
    hub.open({}, (entries, dropped) =>
      Object.assign(totals, { entries: totals.entries + entries.length, dropped: totals.dropped + dropped }),
    );
    for (let worker = 0; worker < 6; worker++)
      workerBusOf(main).publish(TAIL_BATCHES, {
        stream: 0,
        entries: Array.from({ length: 25 }, () => ENTRY),
        dropped: 1,
      });
    expect(totals).to.deep.equal({ entries: 100, dropped: 56 });
    for (let stream = 1; stream < 8; stream++) hub.open({}, () => undefined);
    expect(hub.isFull).to.equal(true);
  });

  it('queues nothing for a slow reader, and ends when the reader leaves', async () => {
    const output = new PassThrough({ highWaterMark: 1 });
    let write: (lines: readonly TailLine[]) => void = () => undefined;
    let isOpen = true;
    tailReply((writer) => ((write = writer), () => (isOpen = false))).stream?.(output);
    for (let i = 0; i < 1000; i++) write([{ ...ENTRY, replica: 'a' }]);
    expect(String(output.read()).trim().split('\n')).to.have.length(1);
    await settled();
    write([{ ...ENTRY, replica: 'a' }]);
    expect(String(output.read())).to.match(/^\{"dropped":999,/);
    output.destroy();
    await settled();
    expect(isOpen).to.equal(false);
  });

  it('masks every form of a parameter value', () => {
    expect(
      ['/a?k=v&b=c=d', '/a?bare', '/a?dG9rZW4=', '/a?dG9rZQ==', '/a;id=1/b', '/plain'].map(maskUrl),
    ).to.deep.equal(['/a?k=…&b=…', '/a?…', '/a?…', '/a?…', '/a;id=…/b', '/plain']);
  });
});
