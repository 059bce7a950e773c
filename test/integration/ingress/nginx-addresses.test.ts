import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

describeOverProtocols('allow and deny lists of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const allowed = fixture.ingress('allowed', 'whitelist-source-range: "127.0.0.0/8"');
  const others = fixture.ingress('others', 'allowlist-source-range: "10.0.0.0/8,192.0.2.1"');
  const denied = fixture.ingress('denied', 'denylist-source-range: 127.0.0.1');
  const both = fixture.ingress(
    'both',
    '{whitelist-source-range: 127.0.0.1/32, denylist-source-range: 127.0.0.0/8}',
  );
  const bad = fixture.ingress('bad', 'denylist-source-range: 10.0.0.0/33');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('allow listed addresses and deny all others', async () => {
    expect((await allowed.sendRequest()).status).to.equal(200);
    expect((await others.sendRequest()).status).to.equal(403);
  });

  it('deny an address on the deny list, even if it is also allowed', async () => {
    expect((await denied.sendRequest()).status).to.equal(403);
    expect((await both.sendRequest()).status).to.equal(403);
  });

  it('fail closed if a CIDR is invalid', async () => {
    expect((await bad.sendRequest()).status).to.equal(503);
    expect(bad.problems()).to.match(/"10.0.0.0\/33" is not an IP address or CIDR/);
  });
});
