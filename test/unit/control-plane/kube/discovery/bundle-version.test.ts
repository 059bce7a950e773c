import { expect } from 'chai';
import { lastValueFrom, of, toArray } from 'rxjs';

import { bundleVersions } from '../../../../../src/control-plane/kube/discovery/bundle-version.js';
import type { ServedKinds } from '../../../../../src/control-plane/kube/discovery/discovery.js';
import { refusal } from '../../../../../src/control-plane/kube/client/kube-api-error.js';
import { recordingLogger, type LogLine } from '../../../../support/kube/objects.js';

const GATEWAYS: ServedKinds = new Map([
  ['Gateway', { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'gateways', namespaced: true }],
]);

describe('kube/bundle-version', () => {
  async function read(get: (path: string) => Promise<unknown>, ...served: readonly ServedKinds[]) {
    const logs: LogLine[] = [];
    const options = { client: { get }, logger: recordingLogger(logs) };
    const versions = await lastValueFrom(bundleVersions(of(...served), options).pipe(toArray()), {
      defaultValue: [],
    });
    return { versions, warnings: logs.filter(({ level }) => level >= 40).map(({ version }) => version) };
  }

  function crd(version: string): () => Promise<unknown> {
    const annotations = { 'gateway.networking.k8s.io/bundle-version': version };
    return () => Promise.resolve({ metadata: { annotations } });
  }

  for (const version of ['v1.2.1', 'v1.7.0'])
    it(`reports nothing of ${version}`, async () => {
      expect(await read(crd(version), GATEWAYS)).to.deep.equal({ versions: [version], warnings: [] });
    });

  for (const version of ['v1.1.0', 'v1.8.0', 'v2.0.0', 'main'])
    it(`warns of ${version}`, async () => {
      expect(await read(crd(version), GATEWAYS)).to.deep.equal({ versions: [version], warnings: [version] });
    });

  it('fetches once while the CRDs stay', async () => {
    let requests = 0;
    const get = (): Promise<unknown> => {
      requests += 1;
      return crd('v1.6.3')();
    };
    await read(get, GATEWAYS, new Map(GATEWAYS));
    expect(requests).to.equal(1);
  });

  it('does without the permission to look', async () => {
    const forbidden = (path: string): Promise<unknown> =>
      Promise.reject(refusal(`GET ${path}`, 403, undefined));
    expect(await read(forbidden, GATEWAYS)).to.deep.equal({ versions: [], warnings: [] });
  });
});
