import { expect } from 'chai';
import { parseAllDocuments } from 'yaml';

import { referencedSecrets } from '../../../../src/control-plane/secrets/referenced-secrets.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const CLUSTER = `
kind: GatewayClass
metadata: {name: ours}
spec: {controllerName: example.net/ours}
---
kind: GatewayClass
metadata: {name: theirs}
spec: {controllerName: example.net/theirs}
---
kind: Gateway
metadata: {name: edge, namespace: ns}
spec:
  gatewayClassName: ours
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}, {name: b, namespace: other}]}}]
  tls:
    backend: {clientCertificateRef: {name: client}}
    frontend:
      default: {validation: {caCertificateRefs: [{group: '', kind: ConfigMap, name: x}, {group: '', kind: Secret, name: ca}]}}
      perPort: [{port: 443, tls: {validation: {caCertificateRefs: [{group: '', kind: Secret, name: port-ca}]}}}]
---
kind: Gateway
metadata: {name: foreign, namespace: ns}
spec:
  gatewayClassName: theirs
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: foreign}]}}]
---
kind: ListenerSet
metadata: {name: more, namespace: ns}
spec:
  parentRef: {name: edge}
  listeners: [{name: https, port: 443, protocol: HTTPS, hostname: m.test, tls: {certificateRefs: [{name: set}]}}]
---
kind: BackendTLSPolicy
metadata: {name: web, namespace: ns}
spec:
  targetRefs: [{group: '', kind: Service, name: web}]
  validation: {hostname: web.test, caCertificateRefs: [{group: '', kind: Secret, name: backend-ca}]}
`;

describe('referencedSecrets', () => {
  it('has every Secret that something of ours names, and none of others', () => {
    const objects = parseAllDocuments(CLUSTER).map((one) =>
      objectFrom(one.toJS() as Record<string, unknown>, 'strict'),
    );
    const secrets = referencedSecrets(clusterFrom(objects), 'example.net/ours');
    expect([...secrets].sort()).to.deep.equal([
      'ns/a',
      'ns/backend-ca',
      'ns/ca',
      'ns/client',
      'ns/port-ca',
      'ns/set',
      'other/b',
    ]);
  });
});
