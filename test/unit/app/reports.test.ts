import { expect } from 'chai';
import { pino } from 'pino';

import { ListenerReport } from '../../../src/diagnostics/listener-report.js';
import { reportBackends } from '../../../src/diagnostics/report-backends.js';
import { BackendWatch } from '../../../src/engine/data-plane/backend-watch.js';
import { BusNode, type Notice, type NoticeLink } from '../../../src/engine/threads/message-bus.js';
import type { ListenerOutcome } from '../../../src/ir/proxy-engine.js';

function logOf() {
  const lines: string[] = [];
  const logger = pino(
    { base: null },
    { write: (line) => lines.push((JSON.parse(line) as { msg: string }).msg) },
  );
  return { lines, logger };
}

describe('reports in the log', () => {
  it('say once that a port cannot be opened, and once that it is open', () => {
    const { lines, logger } = logOf();
    const report = new ListenerReport(logger);
    const failed = { state: 'failed', code: 'EADDRINUSE', message: 'taken' } as const;
    const outcomes: readonly ListenerOutcome[] = [{ state: 'serving' }, failed, failed, { state: 'serving' }];
    for (const outcome of outcomes) report.add({ revision: 1, listeners: new Map([['tcp/:80', outcome]]) });
    expect(lines).to.deep.equal(['port cannot be opened, trying again', 'port is open now']);
  });

  it('say once that a backend cannot be reached, and once that it answers, however many workers notice', () => {
    const { lines, logger } = logOf();
    const main = new BusNode();
    const watches = [0, 1].map(() => {
      const worker = new BusNode();
      link(main, worker);
      return new BackendWatch(worker);
    });
    reportBackends(main, logger);
    const backend = { upstream: { key: 'Service/ns/a/80' } };
    const refused = { status: 503, attempts: 1, upstreamHeadAt: 0, detail: 'connection refused', backend };
    const hasResponse = { status: 200, attempts: 1, upstreamHeadAt: 5, detail: '', backend };
    for (const record of [refused, refused, hasResponse, hasResponse, refused])
      for (const watch of watches) watch.note(record);
    expect(lines).to.deep.equal([
      'backend cannot be reached',
      'backend answers again',
      'backend cannot be reached',
    ]);
  });
});

function link(a: BusNode, b: BusNode): void {
  const listeners: ((notice: Notice) => void)[] = [];
  const end = (own: number): NoticeLink => ({
    notify: (notice) => listeners[1 - own]?.(notice),
    onNotice: (listener) => {
      listeners[own] = listener;
    },
  });
  a.join(end(0));
  b.join(end(1));
}
