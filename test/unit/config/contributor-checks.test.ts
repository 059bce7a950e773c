import { globSync, mkdirSync, utimesSync } from 'node:fs';

import { expect } from 'chai';

import { relatedTests } from '../../../hack/testing/related-tests.js';
import { assertCurrentBuild } from '../../support/current-build.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

describe('make check', () => {
  for (const file of [
    'src/controls/rate-limit/definition.ts',
    'src/controls/authentication/oidc/definition.ts',
    'src/control-plane/apis/policy/trickster-cache-policy.ts',
    ...globSync('crds/*traffic*'),
  ])
    it(`selects the tests that a new field in ${file} breaks`, () => {
      expect(relatedTests([file])).to.include.members([
        'test/unit/control-plane/apis/crds.test.ts',
        'test/unit/config/public-interface.test.ts',
        'test/unit/docs/generated-tables.test.ts',
        'test/unit/docs/settings-table.test.ts',
      ]);
    });

  for (const [page, test] of [
    ['ingress-nginx-annotations', 'control-plane/ingress/annotation-defaults'],
    ['sizing', 'options/memory-estimate'],
  ])
    it(`selects the test that reads ${page}.md`, () => {
      expect(relatedTests([`docs/reference/${page}.md`])).to.include(`test/unit/${test}.test.ts`);
    });

  it('selects no test for a file that none depends on', () => {
    expect(relatedTests(['LICENSE'])).to.deep.equal([]);
  });
});

describe('a test that runs the built program', () => {
  it('fails if the build is missing or older than a source file', () => {
    const root = new TemporaryDirectory();
    const write = (file: string, seconds: number): void => {
      mkdirSync(root.at(file.replace(/[^/]+$/, '')), { recursive: true });
      utimesSync(root.write(file, ''), seconds, seconds);
    };
    const check = (): void => {
      assertCurrentBuild(root.path);
    };
    try {
      write('src/engine/a.ts', 1);
      expect(check).to.throw('dist is missing: run make build');
      write('dist/dashboard/LICENSES.txt', 2);
      expect(check).to.not.throw();
      write('src/engine/a.ts', 3);
      expect(check).to.throw('dist is older than src/engine/a.ts: run make build');
    } finally {
      root.remove();
    }
  });
});
