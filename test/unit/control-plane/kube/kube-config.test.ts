import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { stringify } from 'yaml';

import { KubeAuthentication } from '../../../../src/control-plane/kube/client/kube-authentication.js';
import { loadKubeConfig } from '../../../../src/control-plane/kube/client/kube-config.js';
import { systemClock } from '../../../../src/shared/util/async/clock.js';

describe('kube/kube-config', () => {
  for (const [title, user, token] of [
    ['reads a tokenFile relative to the kubeconfig', { tokenFile: 'token' }, 'from-file'],
    ['prefers the tokenFile to a token', { tokenFile: 'token', token: 'inline' }, 'from-file'],
    ['uses the token if the tokenFile is missing', { tokenFile: 'absent', token: 'inline' }, 'inline'],
  ] as const)
    it(title, async () => {
      const directory = mkdtempSync(join(tmpdir(), 'kube-config-'));
      const kubeconfig = join(directory, 'config');
      writeFileSync(join(directory, 'token'), 'from-file\n');
      writeFileSync(
        kubeconfig,
        stringify({
          clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1' } }],
          users: [{ name: 'u', user }],
          contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
          'current-context': 'x',
        }),
      );
      const authentication = new KubeAuthentication(() => loadKubeConfig({ kubeconfig }), systemClock);
      try {
        expect((await authentication.access()).headers['authorization']).to.equal(`Bearer ${token}`);
      } finally {
        await authentication.close();
        rmSync(directory, { recursive: true });
      }
    });
});
