import { expect } from 'chai';

import { decodeObject } from '../../../../../src/control-plane/kube/watch/decode-object.js';
import { translate } from '../../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../../support/translation/settings.js';

const SITE = [
  k8s.gatewayClass(),
  k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: 80 }]),
  k8s.service('shop/web'),
  k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]),
].map((one) => objectFrom(one));

/** The rule of the route, under a policy that an API server with another version's CRD has accepted. */
function ruleUnder(spec: object, metadata: object = {}) {
  const policy = k8s.trafficPolicy('shop/trial', 'web', {
    ...spec,
    denyHeaders: [{ name: 'X-Bot', patterns: ['.+'] }],
  });
  const decoded = decodeObject('TricksterTrafficPolicy', {
    ...policy,
    metadata: { ...policy.metadata, ...metadata },
  });
  if (!('object' in decoded)) throw new Error(decoded.problem);
  const { configuration } = translate(
    testSettings(),
    fakeLibraries(),
    testInput(clusterFrom([...SITE, decoded.object])),
  );
  return [...configuration.routes][0]!.rules[0]!;
}

describe('a rule of the API server that this version cannot read', () => {
  const wrote = (field: string) => ({
    managedFields: [
      {
        manager: 'kubectl-client-side-apply',
        fieldsV1: { 'f:spec': { 'f:ipACL': { 'f:deny': {}, [`f:${field}`]: {} } } },
      },
    ],
  });
  const cases: Record<string, (mode: string) => Parameters<typeof ruleUnder>> = {
    'an invalid value': (mode) => [{ ipACL: { deny: ['192.0.2.1'], status: 1, mode } }, wrote('status')],
    'an invalid value in a list': (mode) => [{ rateLimits: [{ limit: 1, window: '1d', mode }] }],
    'an unknown field': (mode) => [{ rateLimits: [{ limit: 1, later: true, mode }] }],
    'a pruned field': (mode) => [{ ipACL: { deny: ['192.0.2.1'], mode } }, wrote('denyFrom')],
  };

  for (const [name, inMode] of Object.entries(cases))
    it(`is skipped in detect mode, and otherwise fails closed: ${name}`, () => {
      const { refusal, accessControls } = ruleUnder(...inMode('detect'));
      expect([refusal, accessControls]).to.deep.equal([undefined, ['header-acl/shop/trial']]);
      expect(ruleUnder(...inMode('block')).refusal?.status).to.equal(500);
    });
});
