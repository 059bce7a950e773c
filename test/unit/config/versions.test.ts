import { readFileSync } from 'node:fs';

import { expect } from 'chai';

const read = (file: string): string => readFileSync(file, 'utf8');
const { version, config } = JSON.parse(read('package.json')) as {
  readonly version: string;
  readonly config: { readonly node: string };
};

function expectOnly(expected: string, file: string, pattern: RegExp): void {
  const found = new Set([...read(file).matchAll(pattern)].map(([, text]) => text));
  expect([...found], file).to.deep.equal([expected]);
}

describe('versions', () => {
  it('the manifests, the chart and the manual name the version of package.json', () => {
    expectOnly(version, 'config/chart/Chart.yaml', /^(?:version|appVersion): (.*)/gm);
    expectOnly(version, 'config/image/kustomization.yaml', /newTag: (.*)/g);
    for (const file of [
      'config/manager/deployment.yaml',
      'config/samples/cached-route.yaml',
      'docs/getting-started/install.md',
      'docs/getting-started/standalone.md',
      'README.md',
    ])
      expectOnly(version, file, /trickster-gateway[:-](\d+\.\d+\.\d+)/g);
  });

  it('the changelog begins with that version', () => {
    expect(/^## (\S+)/m.exec(read('CHANGELOG.md'))?.[1]).to.equal(version);
  });

  it('each release in the changelog begins with a summary of at most five lines', () => {
    const releases = read('CHANGELOG.md').split(/^## /m).slice(1);
    for (const release of releases) {
      const [title, ...summary] = release.split('\n###')[0]!.split(/\n+/).filter(Boolean);
      expect(summary.length, title).to.be.within(1, 5);
    }
    expect(releases.length).to.be.above(1);
  });

  it('the image has the Node.js that the tests run on', () => {
    expectOnly(config.node, 'Dockerfile', /^FROM node:([^-\s]+)/gm);
  });
});
