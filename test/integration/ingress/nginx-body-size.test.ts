import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('sizes of bodies of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const small = fixture.ingress('small', 'proxy-body-size: 1k');
  const unlimited = fixture.ingress('unlimited', 'proxy-body-size: "0"');
  const unread = fixture.ingress('unread', 'proxy-body-size: 10MB');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('refuse larger bodies', async () => {
    const send = (length: number) => ({ method: 'POST', body: Buffer.alloc(length) });
    expect((await small.sendRequest('/', send(1024))).status).to.equal(200);
    expect((await small.sendRequest('/', send(1025))).status).to.equal(413);
    expect((await unlimited.sendRequest('/', send(3_000_000))).status).to.equal(200);
    expect((await unread.sendRequest('/', send(1_048_577))).status).to.equal(413);
    expect(unread.problems()).to.match(/"10MB" is not a size/);
  });
});
