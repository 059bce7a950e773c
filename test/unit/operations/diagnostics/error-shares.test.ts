import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import { errorShareProblems, RecentResponses } from '../../../../src/operations/diagnostics/error-shares.js';
import type { Problem } from '../../../../src/operations/management/api/overview.js';
import { ManualClock } from '../../../support/manual-clock.js';

const pair = (route: string, backend: string, serverErrors: number, requests: number) => ({
  route,
  backend,
  serverErrors,
  requests,
  responded: requests,
  unanswered: 0,
  ownErrors: 0,
});
const left = (route: string, unanswered: number) => ({
  ...pair(route, 'b', 0, unanswered),
  responded: 0,
  unanswered,
});
const marksOf = (pairs: ReturnType<typeof pair>[], known: Problem[] = []) =>
  errorShareProblems(pairs, known).map(({ severity, subject, routes = [] }) =>
    [severity, subject, ...routes].join(' '),
  );

describe('shares of server errors', () => {
  for (const [name, pairs, marks] of [
    ['four errors say nothing', [pair('r', 'b', 4, 4)], []],
    ['5% is no problem', [pair('r', 'b', 50, 1000)], []],
    ['more is a warning', [pair('r', 'b', 51, 1000)], ['warning b r']],
    ['a quarter is an error', [pair('r', 'b', 5, 20)], ['error b r']],
    [
      'a route with a stray error is not blamed',
      [pair('r', 'b', 90, 100), pair('s', 'b', 1, 100)],
      ['error b r'],
    ],
    [
      'a busy neighbor does not hide a failing route',
      [pair('r', 'b', 9, 10), pair('s', 'b', 0, 9000)],
      ['error r'],
    ],
    ["the gateway's own errors mark the route", [pair('r', '', 9, 10)], ['error r']],
    [
      "the gateway's own errors spare the chosen backend",
      [{ ...pair('r', 'b', 9, 10), ownErrors: 9 }],
      ['error r'],
    ],
    [
      "they do not hide the backend's errors",
      [{ ...pair('r', 'b', 905, 910), ownErrors: 900 }],
      ['error b r'],
    ],
    ['a backend that responds to nobody is a warning', [left('r', 10), left('idle', 0)], ['warning b r']],
    ['nine clients that gave up say nothing', [left('r', 9)], []],
    ['long polls of a backend that responds are no problem', [left('r', 900), pair('s', 'b', 0, 1)], []],
  ] as const)
    it(name, () => {
      expect(marksOf([...pairs])).to.deep.equal(marks);
    });

  it('adds nothing to a problem that names the cause, unless that is less severe', () => {
    const known = { subject: 'b', cause: 'An endpoint is failing.', fix: '', routes: ['r'] };
    expect(marksOf([pair('r', 'b', 9, 10)], [{ ...known, severity: 'error' }])).to.deep.equal([]);
    expect(marksOf([pair('r', 'b', 9, 10)], [{ ...known, severity: 'warning' }])).to.deep.equal([
      'error b r',
    ]);
  });

  it('forgets errors after a minute, and survives counts that start again', async () => {
    const [clock, stop] = [new ManualClock(), new AbortController()];
    let counts = pair('r', 'b', 10, 20);
    const recent = new RecentResponses(() => [counts], clock);
    const running = recent.run(stop.signal);
    const errors = [];
    for (let step = 0; step < 6; step++) {
      await clock.advance(10_000);
      await setImmediate();
      errors.push(recent.current()[0]?.serverErrors);
    }
    expect(errors).to.deep.equal([10, 10, 10, 10, 10, 0]);
    counts = pair('r', 'b', 6, 7);
    expect(recent.current()).to.deep.equal([counts]);
    stop.abort();
    await running;
  });
});
