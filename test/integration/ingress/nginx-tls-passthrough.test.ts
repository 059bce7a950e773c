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

describe('TLS that ends at backends of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const through = fixture.ingress('through', '{ssl-passthrough: true, force-ssl-redirect: true}', {
    service: fixture.service('through', notify),
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('reaches them as it is, and others are sent to it', async () => {
    expect((await through.sendRequest('/', { isSecure: true })).body).to.equal('TLS for through.test');
    expect((await through.sendRequest()).status).to.equal(308);
    expect(through.problems()).to.deep.equal([]);
  });
});
