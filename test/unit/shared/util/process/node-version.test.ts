import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { nodeVersionProblem, OLDEST_NODE } from '../../../../../src/shared/util/process/node-version.js';

describe('nodeVersionProblem', () => {
  it('names the version that is needed and the one that is there', () => {
    expect(nodeVersionProblem('20.20.2')).to.equal(
      'trickster-gateway needs Node.js 24 or later; this is 20.20.2',
    );
    expect(nodeVersionProblem('24.0.0')).to.equal(undefined);
    expect(nodeVersionProblem('100.1.0')).to.equal(undefined);
  });

  it('requires the version in package.json', () => {
    const { engines } = JSON.parse(readFileSync('package.json', 'utf8')) as { engines: { node: string } };
    expect(engines.node).to.equal(`>=${String(OLDEST_NODE)}`);
  });
});
