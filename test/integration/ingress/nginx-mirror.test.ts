import { expect } from 'chai';

import { readFeatures } from '../../../src/control-plane/ingress/annotations/read-features.js';
import { AnyProtocolServer } from '../../support/any-protocol-server.js';
import { selfSigned } from '../../support/certificates.js';
import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';
import { testSettings } from '../../support/translation/settings.js';
import { until } from '../../support/until.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('mirrors of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const copies = fixture.service('copies');
  const bare = fixture.service('bare');
  const target = (service: string) => `mirror-target: "http://${service}.shop.svc.cluster.local$request_uri"`;
  const shop = fixture.ingress('shop', `{${target('copies')}, rewrite-target: /new}`);
  const changed = fixture.ingress(
    'changed',
    `{${target('bare')}, mirror-host: other.test, mirror-request-body: "off"}`,
  );
  const plain = fixture.service('plain');
  const signed = fixture.ingress(
    'signed',
    `{${target('plain')}, configuration-snippet: "proxy_set_header X-Secret s;"}`,
  );
  const outside = fixture.ingress('outside', 'mirror-target: http://test.example.com$request_uri');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('send a copy of each request to a Service', async () => {
    expect((await shop.sendRequest('/a?b=c', { method: 'POST', body: 'text' })).body).to.equal('shop');
    await until(() => copies.requests.length > 0);
    expect(copies.requests[0]).to.include({ method: 'POST', url: '/a?b=c' });
  });

  it('leave out what proxy_set_header sets', async () => {
    await signed.sendRequest();
    expect(signed.service.requests[0]?.headers).to.have.property('x-secret', 's');
    await until(() => plain.requests.length > 0);
    expect(plain.requests[0]?.headers).not.to.have.property('x-secret');
  });

  it('omit the body and set Host if the annotations say so', async () => {
    expect((await changed.sendRequest('/a?b=c', { method: 'POST', body: 'text' })).body).to.equal('changed');
    await until(() => bare.requests.length > 0);
    const [{ method, url, headers } = { method: '', url: '', headers: {} }] = bare.requests;
    expect([method, url, headers.host]).to.deep.equal(['POST', '/a?b=c', 'other.test']);
    expect(headers).not.to.have.property('transfer-encoding');
    expect(headers['content-length'] ?? '0').to.equal('0');
    expect(changed.problems()).to.deep.equal([]);
  });

  it('report a target that cannot be used', async () => {
    expect((await outside.sendRequest()).status).to.equal(200);
    expect(outside.problems()).to.match(/is not a supported URL/);
  });

  it('may be outside of the cluster', () => {
    const annotations = {
      'nginx.ingress.kubernetes.io/mirror-target': 'https://test.env.com/$request_uri',
    };
    const ingress = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { name: 'a', namespace: 'shop', annotations },
      spec: {},
    } as const;
    const { mirror, problems } = readFeatures(ingress, true, {
      namespace: 'shop',
      settings: testSettings().ingress,
      configMaps: new Map(),
      mayReference: () => false,
    });
    expect(mirror).to.deep.equal({ url: 'https://test.env.com' });
    expect(problems).to.deep.equal([]);
  });
});

describeOverProtocols('mirrored requests', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const shop = fixture.ingress('shop', '{rewrite-target: /new}', { paths: { '/old': 'Prefix' } });
  const requests: string[] = [];
  const issued = selfSigned(['localhost']);
  let outside: AnyProtocolServer;

  before(async () => {
    outside = await AnyProtocolServer.start(({ method = '', url = '', headers }, response) => {
      requests.push(`${method} ${headers.host ?? ''} ${url}`);
      response.end();
    }, issued);
    const address = `localhost:${String(outside.port)}`;
    fixture.add(
      k8s.configMap('shop/ca', { 'ca.crt': issued.certificate }),
      k8s.trafficPolicy(
        'shop/copies',
        { kind: 'Ingress', name: 'shop' },
        { mirror: { url: `https://${address}/base/`, caFrom: { name: 'ca' } } },
      ),
    );
    await fixture.start({ isMigrated: false });
  });
  after(async () => {
    await fixture.stop();
    outside.stop();
  });

  it("go to the policy's HTTPS URL, with the path from before the rewrite", async () => {
    expect((await shop.sendRequest('/old/a?b=c')).body).to.equal('shop');
    expect(shop.service.requests[0]?.url).to.equal('/new?b=c');
    await until(() => requests.length > 0);
    expect(requests).to.deep.equal([`GET localhost:${String(outside.port)} /base/old/a?b=c`]);
  });
});
