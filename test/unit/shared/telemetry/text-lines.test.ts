import { expect } from 'chai';

import { textLine } from '../../../../src/shared/telemetry/logger.js';

describe('textLine', () => {
  const time = '2026-01-01T12:30:05.123Z';
  const clock = new Date(time).toTimeString().slice(0, 8);
  for (const [name, fields, want] of [
    ['a message', { level: 30, msg: 'draining' }, 'draining'],
    [
      'the level of what is wrong',
      { level: 50, err: { message: 'no' }, msg: 'it failed' },
      'error: it failed: no',
    ],
    [
      'a problem, and where',
      { level: 40, problem: 'a.yaml:1: b', msg: 'invalid input' },
      'warning: invalid input: a.yaml:1: b',
    ],
    [
      'an Event',
      {
        level: 40,
        kind: 'HTTPRoute',
        namespace: 'ns',
        name: 'a',
        reason: 'X',
        detail: 'is bad',
        msg: 'object event',
      },
      'warning: HTTPRoute ns/a: is bad',
    ],
    [
      'other fields',
      { level: 30, changes: ['a', 'b'], count: 2, msg: 'done' },
      'done (changes: a, b, count: 2)',
    ],
  ] as const)
    it(`shows ${name}`, () => {
      expect(textLine(JSON.stringify({ ...fields, time }))).to.equal(`${clock} ${want}\n`);
    });
});
