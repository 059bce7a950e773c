import { expect } from 'chai';

import { ClusterGateway } from '../../support/app/cluster-gateway.js';
import { freePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';
import { describeWithReusePort } from '../../support/transports.js';

const purge = (name: string, spec: string): string => `
apiVersion: trickstercache.org/v1alpha1
kind: CachePurge
metadata: {name: ${name}}
spec: ${spec}
`;

const SLICE = `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: edge-1, labels: {kubernetes.io/service-name: edge}}
addressType: IPv4
endpoints:
  - {addresses: [10.0.0.1], targetRef: {kind: Pod, name: replica-1}}
  - {addresses: [10.0.0.2], targetRef: {kind: Pod, name: replica-2}}
  - {addresses: [10.0.0.3], targetRef: {kind: Pod, name: replica-3}, conditions: {ready: false}}
`;

describeWithReusePort('a CachePurge', function () {
  this.timeout(120_000);
  let gateway: ClusterGateway;
  afterEach(() => gateway.stop());

  it('is complete when every replica that serves has carried it out', async () => {
    const port = await freePort();
    gateway = await ClusterGateway.start(
      `---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: trickster
  listeners: [{name: http, port: ${String(port)}, protocol: HTTP}]
---${SLICE}`,
      { published_service: { namespace: 'shop', name: 'edge' } },
    );
    const status = (name: string): string => gateway.status('CachePurge', name);
    gateway.apply(purge('all', '{everything: true}'));
    await until(() => status('all').includes('Waiting for replica-2.'), 50, 30_000);
    const second = await gateway.addReplica();
    await until(() => status('all').includes('"completionTime"'), 50, 60_000);
    expect(status('all')).to.contain('0 stored responses removed in 2 replicas.');
    await until(async () => (await second.readiness()).startsWith('200'), 50, 30_000);

    gateway.apply(purge('wrong', '{hosts: [other.test]}'));
    await until(() => status('wrong').includes('"completionTime"'), 50, 30_000);
    expect(status('wrong')).to.contain('no route in namespace shop serves other.test');
  });
});
