import { expect } from 'chai';
import { pino } from 'pino';

import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { RULE_FAILURES } from '../../../../src/engine/runtime/data-plane/rule-watch.js';
import { RuleFailures } from '../../../../src/operations/diagnostics/rule-failures.js';
import { workerBusOf } from '../../../support/linked-buses.js';

describe('RuleFailures', () => {
  it('logs a rule once a minute, and lists it for ten minutes', () => {
    let now = 0;
    const loggedAt: number[] = [];
    const main = new BusNode();
    const failures = new RuleFailures(
      main,
      pino({}, { write: () => loggedAt.push(now) }),
      () => undefined,
      () => now,
    );
    const worker = workerBusOf(main);
    for (now of [0, 59_000, 60_000])
      worker.publish(RULE_FAILURES, {
        route: 'HTTPRoute/shop/a@edge',
        index: 0,
        status: 500,
        cause: 'a',
        fix: 'b',
      });
    expect(loggedAt).to.deep.equal([0, 60_000]);
    expect(failures.problems().map(({ subject }) => subject)).to.deep.equal(['HTTPRoute/shop/a']);
    now += 600_000;
    expect(failures.problems()).to.deep.equal([]);
  });
});
