import type { TLSSocket } from 'node:tls';

import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';
import type { Response } from '../../support/ingress/lab-service.js';

const notify: Response = (request, response) => {
  const { encrypted = false, servername = '' } = request.socket as Partial<TLSSocket> & {
    readonly servername?: string;
  };
  response.end(encrypted ? `TLS for ${servername}` : 'plain');
};

describe('TLS that ends at backends of ingress-nginx', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const through = lab.ingress('through', '{ssl-passthrough: true, force-ssl-redirect: true}', {
    service: lab.service('through', notify),
  });

  before(() => lab.start());
  after(() => lab.stop());

  it('reaches them as it is, and others are sent to it', async () => {
    expect((await through.ask('/', { isSecure: true })).body).to.equal('TLS for through.test');
    expect((await through.ask()).status).to.equal(308);
    expect(through.problems()).to.deep.equal([]);
  });
});
