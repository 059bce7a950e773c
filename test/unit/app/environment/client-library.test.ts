import { expect } from 'chai';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

import { configFor } from '../../../support/kube/connect.js';

const SOURCES = path.join(import.meta.dirname, '../../../../src');

/** How many modules of the Kubernetes client a new process has loaded after each step. */
const STEPS = `
  import { registerHooks } from 'node:module';
  const loaded = [];
  registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
  const of = (part) => loaded.filter((url) => url.includes('/@kubernetes/client-node/' + part)).length;
  await import('${SOURCES}/tools/cli/program.ts');
  const withoutCluster = of('');
  const { loadClientOf } = await import('${SOURCES}/app/environment/client-library.ts');
  const { loadKubeConfig } = await loadClientOf(() => import('${SOURCES}/control-plane/kube/client/kube-config.ts'));
  const { server } = loadKubeConfig({ kubeconfig: process.argv[1] }).getCurrentCluster();
  console.log(JSON.stringify({ withoutCluster, server, models: of('dist/gen/models/') }));
`;

describe('the Kubernetes client', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'client-library-'));
  after(() => {
    rmSync(directory, { recursive: true });
  });

  it('is loaded for a cluster only, and without the models of its API', () => {
    const kubeconfig = path.join(directory, 'kubeconfig');
    writeFileSync(kubeconfig, configFor('https://api.test').exportConfig());
    const words = [
      '--import',
      './hack/register-typescript.mjs',
      '--input-type=module',
      '--eval',
      STEPS,
      kubeconfig,
    ];
    // What another loader makes of the same files cannot be merged into the coverage of this process.
    const env = { PATH: process.env['PATH'], NODE_V8_COVERAGE: '' };
    const report = execFileSync(process.execPath, words, { encoding: 'utf8', env });
    expect(JSON.parse(report)).to.deep.equal({ withoutCluster: 0, server: 'https://api.test', models: 0 });
  }).timeout(60_000);
});
