import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('sizes of bodies of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const lab = new IngressLab(protocol);
  const small = lab.ingress('small', 'proxy-body-size: 1k');
  const unlimited = lab.ingress('unlimited', 'proxy-body-size: "0"');
  const unread = lab.ingress('unread', 'proxy-body-size: 10MB');

  before(() => lab.start());
  after(() => lab.stop());

  it('refuse larger bodies', async () => {
    const send = (length: number) => ({ method: 'POST', body: Buffer.alloc(length) });
    expect((await small.ask('/', send(1024))).status).to.equal(200);
    expect((await small.ask('/', send(1025))).status).to.equal(413);
    expect((await unlimited.ask('/', send(3_000_000))).status).to.equal(200);
    expect((await unread.ask('/', send(1_048_577))).status).to.equal(413);
    expect(unread.problems()).to.match(/"10MB" is not a size/);
  });
});
