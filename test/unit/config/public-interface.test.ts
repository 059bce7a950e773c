import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { currentFacts, SNAPSHOT_FILE } from '../../../hack/interface/current-facts.js';
import { findBreaks, parseFacts } from '../../../hack/interface/facts.js';

describe('the public interface', () => {
  const promised = parseFacts(readFileSync(SNAPSHOT_FILE, 'utf8'));

  it('still has every command, flag, key, default, CRD field, column, metric and route of its snapshot', () => {
    expect(findBreaks(promised, currentFacts())).to.deep.equal([]);
  });

  it('has every addition recorded in its snapshot (make interface)', () => {
    expect([...currentFacts().keys()].filter((name) => !promised.has(name))).to.deep.equal([]);
  });

  const FIELD = 'crd K/v1 $.spec.a';
  const cases = [
    ['a removed flag', 'flag run --wire', '', true],
    ['a changed default', 'key engine.workers\t0', 'key engine.workers\t1', true],
    ['a removed label', 'metric m labels\ta,b', 'metric m labels\ta', true],
    ['a lower maximum', `${FIELD} maxItems\t8`, `${FIELD} maxItems\t4`, true],
    ['a removed enum value', `${FIELD} enum\ta,b`, `${FIELD} enum\ta`, true],
    ['a newly required field', `${FIELD}\tobject`, `${FIELD}\tobject\n${FIELD} required\tb`, true],
    ['a new field with constraints', '', `${FIELD}\tobject\n${FIELD} required\tb`, false],
    ['a higher maximum', `${FIELD} maxItems\t8`, `${FIELD} maxItems\t16`, false],
    ['a removed constraint', `${FIELD} minLength\t1`, '', false],
  ] as const;
  for (const [change, before, after, isBreak] of cases) {
    it(`${isBreak ? 'refuses' : 'allows'} ${change}`, () => {
      expect(findBreaks(parseFacts(before), parseFacts(after))).to.have.length(isBreak ? 1 : 0);
    });
  }
});
