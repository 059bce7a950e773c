import { expect } from 'chai';
import { firstValueFrom } from 'rxjs';
import { parseAllDocuments } from 'yaml';

import { ClassSessionKeys, stickySecrets } from '../../../../src/control-plane/secrets/class-session-keys.js';
import type { ClusterSnapshot } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const clusterWith = (secret: string): ClusterSnapshot =>
  clusterFrom(
    parseAllDocuments(`
kind: GatewayClass
metadata: {name: ours}
spec: {controllerName: example.net/ours, parametersRef: {group: '', kind: ConfigMap, name: lab, namespace: infra}}
---
kind: GatewayClass
metadata: {name: theirs}
spec: {controllerName: example.net/theirs, parametersRef: {group: '', kind: ConfigMap, name: lab, namespace: other}}
---
kind: ConfigMap
metadata: {name: lab, namespace: infra}
data: {sticky: cookie, sticky_secret: sessions}
---
kind: Secret
metadata: {name: sessions, namespace: infra}
data: {key: ${Buffer.from(secret).toString('base64')}}
`).map((document) => objectFrom(document.toJS() as Record<string, unknown>)),
  );

describe('ClassSessionKeys', () => {
  const warned: unknown[] = [];
  const keysOf = (one: ClassSessionKeys): Promise<readonly Buffer[]> =>
    firstValueFrom(one.keys$, { defaultValue: [] });
  const keys = new ClassSessionKeys({ warn: (fields: unknown) => void warned.push(fields) } as never);

  it('are made of the Secrets that our classes name, the same at every replica', async () => {
    const cluster = clusterWith('s'.repeat(32));
    expect(stickySecrets(cluster, 'example.net/ours')).to.deep.equal(['infra/sessions']);
    keys.update(cluster, 'example.net/ours');
    const [key] = await keysOf(keys);
    expect(key).to.have.length(32);
    expect(key!.toString()).not.to.include('sss');
    const other = new ClassSessionKeys({ warn: () => undefined } as never);
    other.update(cluster, 'example.net/ours');
    expect((await keysOf(other))[0]!.equals(key!)).to.equal(true);
  });

  it('are no reason to stop when a Secret is too short: it is reported once', async () => {
    for (const cluster of [clusterWith('short'), clusterWith('short')])
      keys.update(cluster, 'example.net/ours');
    expect(await keysOf(keys)).to.deep.equal([]);
    expect(JSON.stringify(warned)).to.match(
      /^\[{"problem":"sticky_secret: Secret infra\/sessions is missing/,
    );
    expect(warned).to.have.length(1);
  });
});
