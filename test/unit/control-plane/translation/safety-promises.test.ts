/** Promises of the manual that no test of a single feature covers. See `test/safety-promises.yaml`. */
import { expect } from 'chai';

import { selfSigned } from '../../../support/certificates.js';
import * as k8s from '../../../support/manifests.js';
import {
  gatewayManifest,
  OUR_CLASS,
  routeManifest,
  trafficPolicyManifest,
  TranslatedManifests,
} from '../../../support/translation/manifests.js';

describe('a translation', () => {
  const { certificate, privateKey } = selfSigned(['shop.test']);
  const secret = k8s.tlsSecret('shop/tls', { certificate, privateKey });
  const service = k8s.service('shop/app');
  const app = { name: 'app', port: 80 };
  const validation = { hostname: 'api.test', wellKnownCACertificates: 'System' };
  const backendTls = (options = {}) =>
    k8s.dated('BackendTLSPolicy', 'shop/app', {
      targetRefs: [{ group: '', kind: 'Service', name: 'app' }],
      validation,
      options,
    });
  const translate = (
    gateway: Record<string, unknown>,
    backend: object,
    ...more: readonly Record<string, unknown>[]
  ) =>
    new TranslatedManifests([
      ...[OUR_CLASS, secret, service, gatewayManifest('shop/web', gateway), ...more],
      routeManifest('shop/web', 'shop.test', ['shop/web'], { rules: [{ backendRefs: [backend] }] }),
    ]);
  const upstreamsOf = ({ translation }: TranslatedManifests) => [...translation.configuration.upstreams];
  const withPolicy = (spec: object) =>
    translate(
      {},
      app,
      trafficPolicyManifest('shop/web', { targetRefs: [{ kind: 'HTTPRoute', name: 'web' }], ...spec }),
    );

  it('serves no listener or backend with an unknown or invalid TLS option', () => {
    for (const [name, value, isServed] of [
      ['min-version', '1.3', true],
      ['min-version', '9', false],
      ['min-verison', '1.3', false],
    ] as const) {
      const options = { [`trickstercache.org/${name}`]: value };
      const listeners = [
        { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }], options } },
      ];
      expect(translate({ listeners }, app).serverOf('https://shop.test/')).to.equal(
        isServed ? 'shop/web' : 'none',
      );
      const withCatchAll = listeners.flatMap((one) => [
        { ...one, hostname: 'shop.test' },
        { ...one, name: 'any', tls: { ...one.tls, options: {} } },
      ]);
      expect(translate({ listeners: withCatchAll }, app).serverOf('https://shop.test/')).to.equal(
        isServed ? 'shop/web' : 'none',
      );
      expect(upstreamsOf(translate({}, app, backendTls(options))).some(({ refusal }) => !refusal)).to.equal(
        isServed,
      );
    }
  });

  it("never gives an XBackend the Gateway's client certificate", () => {
    const gateway = { tls: { backend: { clientCertificateRef: { name: 'tls' } } } };
    const group = 'gateway.networking.x-k8s.io';
    const backend = k8s.dated('XBackend gateway.networking.x-k8s.io/v1alpha1', 'shop/api', {
      type: 'ExternalHostname',
      externalHostname: { hostname: 'api.test' },
      port: { number: 443 },
      tls: { mode: 'ServerOnly', validation },
    });
    expect(JSON.stringify(upstreamsOf(translate(gateway, app, backendTls())))).to.contain(
      'clientCertificate',
    );
    expect(JSON.stringify(upstreamsOf(translate(gateway, { group, kind: 'XBackend', name: 'api' }, backend))))
      .to.contain('api.test')
      .and.not.contain('clientCertificate');
  });

  it('never takes the plain URL of a Service for a public host', () => {
    const translated = withPolicy({
      authentication: { service: { url: 'http://app.shop.svc.example.test/check' } },
    });
    expect(translated.serverOf('http://shop.test/')).to.equal('shop/web');
    expect(
      upstreamsOf(translated).flatMap(({ endpoints }) => endpoints.map(({ address }) => address)),
    ).to.deep.equal(['app.shop.svc']);
  });

  it('never lets a request choose the host of proxy_pass', () => {
    const statusWith = (value: string): string =>
      withPolicy({
        nginx: { serverSnippets: [{ snippet: `location / { set $to ${value}; proxy_pass http://$to; }` }] },
      }).statusOf('TricksterTrafficPolicy shop/web');
    expect(statusWith('app.shop.svc')).to.contain('Accepted').and.not.contain('proxy_pass');
    expect(statusWith('$http_x_to')).to.contain('proxy_pass');
  });
});
