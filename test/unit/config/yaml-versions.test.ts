import { globSync, readFileSync } from 'node:fs';

import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

describe('the CRDs', () => {
  it('mean the same in YAML 1.1, which kubectl and Helm read', () => {
    const files = globSync('crds/*.yaml');
    expect(files).to.not.have.length(0);
    for (const file of files) {
      const read = (version: '1.1' | '1.2'): unknown =>
        parseAllDocuments(readFileSync(file, 'utf8'), { version }).map(
          (document): unknown => document.toJS() as unknown,
        );
      expect(read('1.1'), file).to.deep.equal(read('1.2'));
    }
  });
});
