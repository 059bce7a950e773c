import type { TLSSocket } from 'node:tls';

import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';

const notify: Response = (request, response) => {
  const { encrypted = false, servername = '' } = request.socket as Partial<TLSSocket> & {
    readonly servername?: string;
  };
  response.end(encrypted ? `TLS for ${servername}` : 'plain');
};

describe('ssl-passthrough of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const through = fixture.ingress('through', '{ssl-passthrough: true, force-ssl-redirect: true}', {
    service: fixture.service('through', notify),
  });
  const spec = (name: string): string => `tls: [{hosts: [${name}.test], secretName: absent}]`;
  const listed = fixture.ingress('listed', 'ssl-passthrough: true', { spec: spec('listed') });
  const unlisted = fixture.ingress('unlisted', 'ssl-passthrough: true');
  const plain = fixture.ingress('plain', '{ssl-passthrough: true, ssl-redirect: false}', {
    spec: spec('plain'),
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('passes TLS connections to the backend, and redirects plain HTTP to HTTPS', async () => {
    expect((await through.sendRequest('/', { isSecure: true })).body).to.equal('TLS for through.test');
    expect((await through.sendRequest()).status).to.equal(308);
    expect(through.problems()).to.deep.equal([]);
  });

  it('redirects plain HTTP for the hosts in spec.tls, unless ssl-redirect is off', async () => {
    const { status, headers } = await listed.sendRequest('/a');
    expect([status, headers.location]).to.deep.equal([308, 'https://listed.test/a']);
    expect((await unlisted.sendRequest()).status).to.equal(200);
    expect((await plain.sendRequest()).status).to.equal(200);
  });
});
