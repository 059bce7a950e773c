import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

import { expect } from 'chai';

const select = (parts: string) => spawnSync('bash', ['.ci/select', parts], { encoding: 'utf8' });
const rowsOf = (parts: string): string[][] =>
  select(parts)
    .stdout.trim()
    .split('\n')
    .map((line) => line.split(' '));
const partsOf = (parts: string): string[] => rowsOf(parts).flatMap((row) => row.slice(1));

describe('the groups of .ci/run', () => {
  it('have each part of the script exactly once', () => {
    const calls = readFileSync('.ci/run', 'utf8').matchAll(/^(?:part|part_with \S+ \S+) (\S+)/gm);
    expect(partsOf('all')).to.have.members([...calls].map(([, name]) => name));
  });

  it('have names that no part or level has', () => {
    const levels = [...readFileSync('.ci/groups', 'utf8').matchAll(/^[^#\s]+/gm)].flat();
    const groups = rowsOf('all').map(([group]) => group);
    expect(groups.filter((group) => [...levels, ...partsOf('all')].includes(group!))).to.deep.equal([]);
    expect(groups).to.deep.equal([...new Set(groups)]);
  });

  it('form levels that include the earlier levels', () => {
    expect(partsOf('')).to.deep.equal(['lint', 'test', 'smoke']);
    expect(partsOf('pull-request')).to.deep.equal([
      ...partsOf(''),
      'extended',
      'conformance',
      'upgrade',
      'e2e',
    ]);
    expect(partsOf('release')).to.include.members([...partsOf('pull-request'), 'apps', 'release']);
    expect(partsOf('release')).to.not.include('guard');
    expect(partsOf('all')).to.include.members([...partsOf('release'), 'guard']);
  });

  it('can be listed with parts, where "release" means the part', () => {
    expect(partsOf('chaos, deployments')).to.deep.equal(['e2e', 'chaos']);
    expect(partsOf('release,')).to.deep.equal(['release']);
  });

  for (const parts of ['e2e,typo', ',', 'all,e2e'])
    it(`refuse the selection "${parts}" before anything runs`, () => {
      const { status, stdout, stderr } = select(parts);
      expect({ status, stdout }).to.deep.equal({ status: 2, stdout: '' });
      expect(stderr).to.include('PARTS: unknown part');
    });
});
