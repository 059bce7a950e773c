import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { selfSigned } from '../../support/certificates.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { migrated } from '../../support/ingress/migrated.js';
import { scrapeNginxMetrics } from '../../support/ingress/scrape.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest, type TestRequest } from '../../support/send-request.js';
import { until } from '../../support/until.js';

describe('the metrics of ingress-nginx after migrate', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const ingress = { nginx_metrics: true };
  fixture.ingress('api', 'use-regex: true', { paths: { '/api(/|$)(.*)': 'ImplementationSpecific' } });
  fixture.ingress('wild', '', { host: '*.wild.test' });
  fixture.ingress('main', 'server-alias: alias.test');
  fixture.ingress('next', '{canary: true, canary-weight: 100, canary-by-header: x-next}', {
    host: 'main.test',
  });
  fixture.ingress('rooted', 'app-root: /app', { paths: { '/': 'Prefix', '/foo/': 'Prefix' } });
  fixture.ingress('secure', '', { spec: 'tls: [{hosts: [secure.test], secretName: site}]' });
  fixture.add(k8s.tlsSecret('shop/site', selfSigned(['secure.test'])));
  fixture.add(
    k8s.ingress('shop/twin', { rules: ['a.test', 'b.test'].map((host) => k8s.ingressRule(host, 'main')) }),
  );

  const REQUESTS: readonly TestRequest[] = [
    { host: 'api.test', path: '/api/a' },
    { host: 'x.wild.test' },
    { host: 'main.test' },
    ...['always', 'never'].map((choice) => ({ host: 'main.test', headers: { 'x-next': choice } })),
    { host: 'alias.test' },
    ...['/', '/foo', '/foo/a', '/other'].map((path) => ({ host: 'rooted.test', path })),
    ...[false, true].map((isSecure) => ({ host: 'secure.test', isSecure })),
    ...['a.test', 'B.test:80', 'b.test'].map((host) => ({ host })),
  ];

  before(() => fixture.start({ isMigrated: false, ingress }));
  after(() => fixture.stop());

  const samplesOf = async (metric: string) =>
    (await scrapeNginxMetrics(fixture.ports.metrics)).filter(({ name }) => name === metric);
  const countsAfter = async (round: number) => {
    for (const request of REQUESTS) await sendRequest(fixture.ports, request);
    await until(
      async () => (await samplesOf('nginx_process_requests_total'))[0]?.value === round * REQUESTS.length,
    );
    return samplesOf('requests');
  };
  const certificate = async () =>
    (await samplesOf('ssl_expire_time_seconds')).find(({ labels }) => labels['host'] === 'secure.test');

  it('continue every series of the Ingresses', async () => {
    const before = await countsAfter(1);
    const expiry = await certificate();
    expect(before.reduce((sum, { value }) => sum + value, 0)).to.equal(REQUESTS.length);
    let manifests = '';
    await fixture.edit((text) => `${(manifests = text)}\n# unchanged\n`);
    const converted = await migrated(manifests, fixture.ports, { ingress });
    expect(converted)
      .to.match(/- a\.test\n\s+- b\.test/)
      .and.not.match(/kind: Ingress\n|location:/);
    await fixture.edit(() => converted);
    expect(await countsAfter(2)).to.have.deep.members(
      before.map((one) => ({ ...one, value: 2 * one.value })),
    );
    expect(await certificate())
      .to.deep.equal(expiry)
      .and.not.equal(undefined);
  });

  it('warn about a malformed list of paths', () => {
    const reportOn = (paths: string) => {
      const annotations = {
        'trickstercache.org/from-ingress': 'web',
        'trickstercache.org/ingress-paths': paths,
      };
      const objects = [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port: 8080 }]),
        k8s.serviceAt('shop/web', 9),
        k8s.manifest(
          'HTTPRoute',
          'shop/web',
          { parentRefs: [{ name: 'gw' }], rules: [k8s.ruleTo('web')] },
          { annotations },
        ),
      ];
      return validateCommand(['-'], { standardInput: Buffer.from(k8s.yamlOf(objects)) }).text;
    };
    expect(reportOn('{"PathPrefix /":{"path":"/a"}}')).not.to.contain('ingress');
    for (const paths of ['{', '[]', '{"PathPrefix /":{"namespace":"other"}}'])
      expect(reportOn(paths)).to.contain('is not the JSON that migrate writes');
  });
});
