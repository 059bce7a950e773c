import { expect } from 'chai';

import { BASIC_OBJECTS, gatewayOn } from '../../../support/basic-objects.js';
import { diffOf, yamlOf } from '../../../support/diff.js';

function manifestsWith(count: string | undefined): string {
  const metadata = { name: 'app', namespace: 'shop' };
  return yamlOf([
    ...BASIC_OBJECTS,
    ...gatewayOn(8080, 'TCP'),
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } },
    {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'HTTPRoute',
      metadata,
      spec: { parentRefs: [{ name: 'gw' }], rules: [{ backendRefs: [{ name: 'app', port: 80 }] }] },
    },
    {
      apiVersion: 'trickstercache.org/v1alpha1',
      kind: 'TricksterTrafficPolicy',
      metadata,
      spec: { targetRefs: [{ kind: 'HTTPRoute', name: 'app' }], rateLimits: [{ limit: 5, count }] },
    },
  ]);
}

it('diff reports a switch to count: Backend as weaker access control', () => {
  const kindsOf = (before: string | undefined, after: string) =>
    diffOf(manifestsWith(before), manifestsWith(after)).findings.map(({ kind }) => kind);
  expect(kindsOf(undefined, 'All')).to.deep.equal([]);
  expect(kindsOf('All', 'Backend')).to.deep.equal(['unprotected']);
  expect(kindsOf('Backend', 'All')).to.deep.equal(['access']);
}).timeout(30_000);
