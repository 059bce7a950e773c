import { expect } from 'chai';
import { pino } from 'pino';

import { ListenerReport } from '../../../src/operations/diagnostics/listener-report.js';
import type { ListenerOutcome } from '../../../src/shared/ir/proxy-engine.js';

function logOf() {
  const lines: string[] = [];
  const logger = pino(
    { base: null },
    { write: (line) => lines.push((JSON.parse(line) as { msg: string }).msg) },
  );
  return { lines, logger };
}

describe('reports in the log', () => {
  it('report once that a port cannot be opened, and once that it is open', () => {
    const { lines, logger } = logOf();
    const report = new ListenerReport(logger);
    const failed = { state: 'failed', code: 'EADDRINUSE', message: 'taken' } as const;
    const outcomes: readonly ListenerOutcome[] = [{ state: 'serving' }, failed, failed, { state: 'serving' }];
    for (const outcome of outcomes) report.add({ revision: 1, listeners: new Map([['tcp/:80', outcome]]) });
    expect(lines).to.deep.equal(['cannot open listener port, retrying', 'listener port opened']);
  });
});
