import { expect } from 'chai';

import { BASIC_OBJECTS, gatewayOn } from '../../../support/basic-objects.js';
import { diffOf } from '../../../support/diff.js';
import * as k8s from '../../../support/manifests.js';

function manifestsWith(count: string | undefined): string {
  return k8s.yamlOf([
    ...BASIC_OBJECTS,
    ...gatewayOn(8080, 'TCP'),
    k8s.service('shop/app'),
    k8s.httpRoute('shop/app', 'gw', [k8s.ruleTo('app')]),
    k8s.trafficPolicy('shop/app', 'app', { rateLimits: [{ limit: 5, count }] }),
  ]);
}

it('diff reports a switch to count: Backend as weaker access control', () => {
  const kindsOf = (before: string | undefined, after: string) =>
    diffOf(manifestsWith(before), manifestsWith(after)).findings.map(({ kind }) => kind);
  expect(kindsOf(undefined, 'All')).to.deep.equal([]);
  expect(kindsOf('All', 'Backend')).to.deep.equal(['unprotected']);
  expect(kindsOf('Backend', 'All')).to.deep.equal(['access']);
}).timeout(30_000);
