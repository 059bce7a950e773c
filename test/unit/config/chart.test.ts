import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { chartFiles } from '../../../hack/chart/chart-files.js';

describe('the Helm chart', () => {
  it('has the permissions, configuration and CRDs of the manifests (make chart)', () => {
    const files = chartFiles();
    for (const [file, text] of files) expect(readFileSync(file, 'utf8'), file).to.equal(text);
    const there = ['generated', 'crds'].flatMap((folder) =>
      readdirSync(`config/chart/${folder}`).map((name) => `config/chart/${folder}/${name}`),
    );
    expect([...files.keys()]).to.include.members(there);
  });
});
