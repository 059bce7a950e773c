import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { nodeVersionProblem, OLDEST_NODE } from '../../../../../src/shared/util/process/node-version.js';

describe('nodeVersionProblem', () => {
  it('names the version that is needed and the one that is there', () => {
    expect(nodeVersionProblem('24.24.0')).to.equal(
      'trickster-gateway needs Node.js 26 or later; this is 24.24.0',
    );
    expect(nodeVersionProblem('26.0.0')).to.equal(undefined);
    expect(nodeVersionProblem('100.1.0')).to.equal(undefined);
  });

  it('requires the version in package.json', () => {
    const { engines } = JSON.parse(readFileSync('package.json', 'utf8')) as { engines: { node: string } };
    expect(engines.node).to.equal(`>=${String(OLDEST_NODE)}`);
  });
});
