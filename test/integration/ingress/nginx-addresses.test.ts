import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('allow and deny lists of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const lab = new IngressLab(protocol);
  const allowed = lab.ingress('allowed', 'whitelist-source-range: "127.0.0.0/8"');
  const others = lab.ingress('others', 'allowlist-source-range: "10.0.0.0/8,192.0.2.1"');
  const denied = lab.ingress('denied', 'denylist-source-range: 127.0.0.1');
  const both = lab.ingress(
    'both',
    '{whitelist-source-range: 127.0.0.1/32, denylist-source-range: 127.0.0.0/8}',
  );
  const bad = lab.ingress('bad', 'denylist-source-range: 10.0.0.0/33');

  before(() => lab.start());
  after(() => lab.stop());

  it('let in who is allowed and keep out all others', async () => {
    expect((await allowed.ask()).status).to.equal(200);
    expect((await others.ask()).status).to.equal(403);
  });

  it('keep out who is denied, allowed or not', async () => {
    expect((await denied.ask()).status).to.equal(403);
    expect((await both.ask()).status).to.equal(403);
  });

  it('close what they guard when they cannot be read', async () => {
    expect((await bad.ask()).status).to.equal(503);
    expect(bad.problems()).to.match(/"10.0.0.0\/33" is not an IP address or CIDR/);
  });
});
