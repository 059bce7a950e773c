import { join } from 'node:path';

import { expect } from 'chai';

import { repository } from './cluster.js';
import { assignCases, readCases, readStep, substitute } from './steps.js';

const cases = join(repository, 'test', 'e2e', 'cases');

describe('steps of the end-to-end cases', () => {
  it('are divided among clusters, with the installation first and the judging cases last', () => {
    const named = (...names: string[]) => names.map((name) => ({ name, folder: '', files: [] }));
    expect(assignCases(named('00-a', '01-b', '02-c', '04-d', '90-e'), 3)).to.deep.equal({
      first: named('00-a'),
      shares: [named('01-b', '04-d'), named('02-c')],
      last: named('90-e'),
    });
    expect(assignCases(named('00-a', '90-e'), 3).shares).to.deep.equal([[]]);
  });

  it('can all be read', async () => {
    const suites = ['cases', 'upgrade', 'addons'].map((suite) => readCases(join(cases, '..', suite)));
    for (const { name, files } of (await Promise.all(suites)).flat()) {
      expect(files, name).to.not.be.empty;
      for (const file of files) {
        const step = await readStep(file, new Map());
        if (step.kind === 'command') expect(step.commands, file).to.not.be.empty;
        else if (step.kind !== 'apply') expect(step.objects, file).to.not.be.empty;
      }
    }
  });

  it('chooses cases by words of their names', async () => {
    const names = (await readCases(cases, 'rbac')).map(({ name }) => name);
    expect(names).to.deep.equal(['00-deploy', '90-rbac']);
    expect(await readCases(cases, 'cert-manager')).to.deep.equal([]);
  });

  it('replaces the variables of a case, and no others', () => {
    expect(substitute('a.${CASE}.test ${OTHER} $CASE', new Map([['CASE', 'x']]))).to.equal(
      'a.x.test ${OTHER} $CASE',
    );
  });
});
