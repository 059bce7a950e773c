import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { type ObjectProblem, plannedProblems } from '../../src/control-plane/planning/planned-problems.js';
import type { Translation } from '../../src/control-plane/translation/translation.js';
import { badConditions } from '../../src/tools/diff/compare-conditions.js';
import { readCase, runCase } from './golden-case.js';

const folder = new URL('./testdata/', import.meta.url);

/** Passing on `.message` instead of the condition compiles, but `validate` then loses the line and the absent object. */
describe('the problems of the golden cases', () => {
  let translations: readonly Translation[];
  const lacking = (text: RegExp, hasData: (one: ObjectProblem) => boolean): readonly string[] => {
    const concerned = translations
      .flatMap(({ statuses, events }) => plannedProblems(statuses, events))
      .filter(({ location, cause }) => text.test(location + cause));
    expect(concerned).not.to.be.empty;
    return concerned.filter((one) => !hasData(one)).map(({ location, cause }) => location + cause);
  };

  before(() => {
    translations = readdirSync(folder)
      .filter((name) => name.endsWith('.in.yaml'))
      .map((file) => readCase(readFileSync(new URL(file, folder), 'utf8')))
      .map((one) => runCase(one, one.objects));
  });

  it('explain every object that has a failing condition', () => {
    const failing = translations
      .flatMap(({ statuses }) => [...statuses])
      .filter((one) => badConditions([one]).length > 0);
    expect(failing).not.to.be.empty;
    expect(failing.filter((one) => plannedProblems([one], []).length === 0)).to.deep.equal([]);
  });

  it('record an absent object', () => {
    expect(lacking(/does not exist/, ({ reference }) => reference?.state === 'absent')).to.deep.equal([]);
  });

  it('advise a ReferenceGrant where one is absent', () => {
    expect(
      lacking(
        /no ReferenceGrant/,
        ({ reference, fix }) => reference?.state === 'forbidden' && fix.includes('ReferenceGrant'),
      ),
    ).to.deep.equal([]);
  });

  it('record the field that they name', () => {
    expect(
      lacking(/\bspec\.\w|\b(?:metadata\.annotations|data)\["/, ({ field }) => field !== ''),
    ).to.deep.equal([]);
  });
});
