/** Runs the check of the GitOps guide, as printed, on the objects of "Onboard a team". */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { resolve } from 'node:path';

import { expect } from 'chai';

import { codeBlocks } from '../../support/docs/pages.js';
import * as k8s from '../../support/manifests.js';
import { describeNeeding } from '../../support/prerequisites.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';

function printed(page: string, part: string): string {
  const block = codeBlocks(`docs/guides/${page}.md`).find(({ text }) => text.includes(part));
  if (!block) throw new Error(`${page}.md has no code with ${part}`);
  return block.text;
}

const onboarding = (part: string): string => printed('onboard-a-team', part).replaceAll('blog', 'shop');
const POLICY = k8s.yamlOf([k8s.trafficPolicy('shop/office', 'shop', { ipACL: { allow: ['10.0.0.0/8'] } })]);
const hasKubectl = (): boolean => spawnSync('kubectl', ['kustomize', '--help']).status === 0;

describeNeeding('kubectl', hasKubectl)(
  'the check of pull requests, without Secrets in Git [extended]',
  () => {
    let home: TemporaryDirectory;
    beforeEach(() => (home = new TemporaryDirectory()));
    afterEach(() => {
      home.remove();
    });

    function writeFolder(name: string, texts: readonly string[]): void {
      home.write(`${name}/kustomization.yaml`, 'resources: [all.yaml]\n');
      home.write(`${name}/all.yaml`, texts.join('\n---\n'));
    }

    function check(
      namespaces: readonly string[],
      policies: readonly string[],
    ): { status: number | null; output: string } {
      const site = onboarding('kind: ListenerSet');
      writeFolder('my-gateway', [
        k8s.yamlOf([k8s.gatewayClass()]),
        onboarding('allowedListeners'),
        ...namespaces,
      ]);
      home.write('my-gateway/trickster-gateway.yaml', onboarding('hostname_grants: block'));
      writeFolder('shop', [site, POLICY]);
      const env = {
        ...process.env,
        HOME: home.path,
        TMPDIR: home.path,
        PATH: `${home.at('bin')}:${process.env['PATH'] ?? ''}`,
      };
      const options = { cwd: home.at('shop'), env, encoding: 'utf8' } as const;
      const commit = 'git -c user.name=test -c user.email=test@example.com commit -qm first';
      execFileSync(
        'sh',
        [
          '-c',
          `git init -q -b main && git add . && ${commit} && git update-ref refs/remotes/origin/main HEAD`,
        ],
        options,
      );
      writeFolder('shop', [site, ...policies]);
      const command = `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/src/main.js')}' "$@"\n`;
      chmodSync(home.write('bin/trickster-gateway', command), 0o755);
      const script = printed('gitops', 'git worktree add').replace('http://shop', 'https://shop');
      const { status, stdout, stderr } = spawnSync('bash', ['-c', script], options);
      return { status, output: stdout + stderr };
    }

    it('passes a narrower address list', () => {
      const { status, output } = check([onboarding('kind: Namespace')], [POLICY.replace('/8', '/9')]);
      expect(status, output).to.equal(0);
      expect(output).to.contain('1 change');
    });

    it('fails if the address list is deleted', () => {
      const { status, output } = check([onboarding('kind: Namespace')], []);
      expect(output).to.contain('UNPROTECTED');
      expect(status).to.equal(1);
    });

    it('fails for that change too if the Namespace is in neither repository', () => {
      const { status, output } = check([], []);
      expect(output, output).to.contain('INCONCLUSIVE');
      expect(status).to.equal(1);
    });
  },
);
