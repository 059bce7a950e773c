import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('a 204 of an HTTP/1.1 backend [extended]', (protocol) => {
  const fixture = new AccessFixture(protocol);

  before(async () => {
    fixture.service('app', (_request, response) =>
      response.writeHead(204, { 'content-length': 5, 'cache-control': 'max-age=600' }).end(),
    );
    fixture.route('app');
    fixture.cache('app', {});
    await fixture.start();
  });
  after(() => fixture.stop());

  it('loses its Content-Length, which strict clients reject', async () => {
    for (const method of ['DELETE', 'GET', 'GET'])
      for (const isHttp2 of [true, false]) {
        const { status, headers } = await fixture.send({ host: 'app.test', method, isHttp2 });
        expect([status, headers['content-length']]).to.deep.equal([204, undefined]);
      }
  });
});
