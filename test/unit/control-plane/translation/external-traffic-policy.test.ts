import { expect } from 'chai';

import * as k8s from '../../../support/manifests.js';
import {
  gatewayManifest,
  HTTP_LISTENER,
  TranslatedManifests,
} from '../../../support/translation/manifests.js';

function policyOf(
  type: string,
  externalTrafficPolicy: string | undefined,
  hasProxyProtocol: boolean,
  gateway: object = {},
) {
  const published = { type, externalTrafficPolicy, selector: { app: 'edge' }, ports: [{ port: 80 }] };
  const { translation } = new TranslatedManifests(
    [
      k8s.gatewayClass('own', {
        parametersRef: { group: '', kind: 'ConfigMap', namespace: 'infra', name: 'own' },
      }),
      k8s.configMap('infra/own', { addressing: 'service' }),
      k8s.manifest('Service', 'system/edge', published),
      gatewayManifest('infra/web', { gatewayClassName: 'own', ...gateway }),
    ],
    { hasProxyProtocol },
  );
  const [planned] = translation.infrastructure;
  return planned && 'gateway' in planned ? planned.service?.spec : undefined;
}

describe("the externalTrafficPolicy of a Gateway's own Service", () => {
  for (const [type, published, hasProxyProtocol, expected] of [
    ['LoadBalancer', 'Local', false, 'Local'],
    ['LoadBalancer', 'Cluster', false, 'Cluster'],
    ['NodePort', 'Cluster', false, 'Local'],
    ['ClusterIP', undefined, false, 'Local'],
    ['NodePort', 'Cluster', true, 'Cluster'],
    ['ClusterIP', undefined, true, undefined],
  ] as const)
    it(`is ${expected ?? 'unset'} for a ${type} with ${published ?? 'none'}${hasProxyProtocol ? ' and the PROXY protocol' : ''}`, () => {
      const spec = policyOf(type, published, hasProxyProtocol);
      expect(spec?.type).to.equal('LoadBalancer');
      expect(spec?.externalTrafficPolicy).to.equal(expected);
    });

  it('is Local with a UDP listener, which gets no PROXY header', () => {
    const listeners = [HTTP_LISTENER, { name: 'dns', port: 53, protocol: 'UDP' }];
    expect(policyOf('NodePort', 'Cluster', true, { listeners })?.externalTrafficPolicy).to.equal('Local');
  });
});
