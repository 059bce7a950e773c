import { expect } from 'chai';
import { stringify } from 'yaml';

import { readTraits } from '../../../src/control-plane/ingress/annotations/read-traits.js';
import { AnyProtocolServer } from '../../support/any-protocol-server.js';
import { selfSigned } from '../../support/certificates.js';
import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { testSettings } from '../../support/translation/settings.js';
import { until } from '../../support/until.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('mirrors of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const lab = new IngressLab(protocol);
  const copies = lab.service('copies');
  const bare = lab.service('bare');
  const target = (service: string) => `mirror-target: "http://${service}.shop.svc.cluster.local$request_uri"`;
  const shop = lab.ingress('shop', `{${target('copies')}}`);
  const changed = lab.ingress(
    'changed',
    `{${target('bare')}, mirror-host: other.test, mirror-request-body: "off"}`,
  );
  const outside = lab.ingress('outside', 'mirror-target: http://test.example.com$request_uri');

  before(() => lab.start());
  after(() => lab.stop());

  it('send a copy of each request to a Service', async () => {
    expect((await shop.ask('/a?b=c', { method: 'POST', body: 'text' })).body).to.equal('shop');
    await until(() => copies.asked.length > 0);
    expect(copies.asked[0]).to.include({ method: 'POST', url: '/a?b=c' });
  });

  it('leave out the body, and name another host', async () => {
    expect((await changed.ask('/a?b=c', { method: 'POST', body: 'text' })).body).to.equal('changed');
    await until(() => bare.asked.length > 0);
    const [{ method, url, headers } = { method: '', url: '', headers: {} }] = bare.asked;
    expect([method, url, headers.host]).to.deep.equal(['POST', '/a?b=c', 'other.test']);
    expect(headers).not.to.have.property('transfer-encoding');
    expect(headers['content-length'] ?? '0').to.equal('0');
    expect(changed.problems()).to.deep.equal([]);
  });

  it('are told of when nobody can be asked', async () => {
    expect((await outside.ask()).status).to.equal(200);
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
    const { mirror, problems } = readTraits(ingress, true, {
      namespace: 'shop',
      settings: testSettings().ingress,
      configMaps: new Map(),
      mayReference: () => false,
    });
    expect(mirror).to.deep.equal({ url: 'https://test.env.com' });
    expect(problems).to.deep.equal([]);
  });
});

describeOverProtocols('copies of requests', function (protocol) {
  this.timeout(60_000);
  const lab = new IngressLab(protocol);
  const shop = lab.ingress('shop', '{rewrite-target: /new}', { paths: { '/old': 'Prefix' } });
  const asked: string[] = [];
  const issued = selfSigned(['localhost']);
  let outside: AnyProtocolServer;

  before(async () => {
    outside = await AnyProtocolServer.start(({ method = '', url = '', headers }, response) => {
      asked.push(`${method} ${headers.host ?? ''} ${url}`);
      response.end();
    }, issued);
    const address = `localhost:${String(outside.port)}`;
    const configMap = { name: 'ca', namespace: 'shop' };
    lab.add(
      [
        { apiVersion: 'v1', kind: 'ConfigMap', metadata: configMap, data: { 'ca.crt': issued.certificate } },
        {
          apiVersion: 'trickstercache.org/v1alpha1',
          kind: 'TricksterTrafficPolicy',
          metadata: { name: 'copies', namespace: 'shop' },
          spec: {
            targetRefs: [{ kind: 'Ingress', name: 'shop' }],
            mirror: { url: `https://${address}/base/`, caFrom: { name: 'ca' } },
          },
        },
      ]
        .map((object) => stringify(object))
        .join('---\n'),
    );
    await lab.start({ isMigrated: false });
  });
  after(async () => {
    await lab.stop();
    outside.stop();
  });

  it('go where a policy says, with TLS, as the client has sent them', async () => {
    expect((await shop.ask('/old/a?b=c')).body).to.equal('shop');
    expect(shop.service.asked[0]?.url).to.equal('/new?b=c');
    await until(() => asked.length > 0);
    expect(asked).to.deep.equal([`GET localhost:${String(outside.port)} /base/old/a?b=c`]);
  });
});
