import { expect } from 'chai';

import { NGINX_CONTROLLER } from '../../../../src/control-plane/ingress/settings.js';
import {
  manifest,
  trafficPolicyManifest,
  TranslatedManifests,
} from '../../../support/translation/manifests.js';

function isSingleUse(annotations: Record<string, string>, appProtocol: string, backends?: object): boolean {
  const paths = [
    { path: '/', pathType: 'Prefix', backend: { service: { name: 'app', port: { number: 80 } } } },
  ];
  const spec = { ingressClassName: 'nginx', rules: [{ host: 'a.test', http: { paths } }] };
  const prefixed = Object.entries(annotations).map(
    ([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value] as const,
  );
  const targetRefs = [{ kind: 'Service', name: 'app' }];
  const { upstreams } = new TranslatedManifests([
    manifest('IngressClass networking.k8s.io/v1', 'nginx', { controller: NGINX_CONTROLLER }),
    manifest('Service v1', 'shop/app', { ports: [{ port: 80, appProtocol }] }),
    manifest('Ingress networking.k8s.io/v1', 'shop/site', spec, {
      annotations: Object.fromEntries(prefixed),
    }),
    ...(backends ? [trafficPolicyManifest('shop/app', { targetRefs, backends })] : []),
  ]).translation.configuration;
  expect(upstreams).to.have.length(1);
  return [...upstreams][0]!.isSingleUse === true;
}

for (const [name, value] of Object.entries({
  'connection-proxy-header': 'close',
  'proxy-http-version': '1.0',
}))
  describe(`the annotation ${name}: ${value}`, () => {
    const closing = { [name]: value };

    it('turns keep-alive off for HTTP/1.1', () => {
      expect(isSingleUse(closing, 'http')).to.equal(true);
    });

    it('leaves it on for HTTP/2, however that is selected', () => {
      expect([
        isSingleUse({ ...closing, 'backend-protocol': 'GRPC' }, 'http'),
        isSingleUse(closing, 'kubernetes.io/h2c'),
        isSingleUse(closing, 'http', { protocol: 'http2' }),
      ]).to.eql([false, false, false]);
    });

    it('does not undo a policy that turns it off for HTTP/2', () => {
      expect(isSingleUse(closing, 'kubernetes.io/h2c', { keepAlive: false })).to.equal(true);
    });
  });
