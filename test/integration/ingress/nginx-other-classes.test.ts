import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';

describe('ingress-nginx annotations on an Ingress of another class', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(k8s.ingressClass('trickster', 'trickstercache.org/gateway-controller'));
  const ingress = (name: string, annotations: string) =>
    fixture.ingress(name, annotations, { spec: 'ingressClassName: trickster' });
  const guarded = [
    ingress('password', '{auth-type: basic, auth-secret: users, auth-realm: Staff}'),
    ingress('addresses', 'whitelist-source-range: 10.0.0.0/8'),
    ingress('snippet', 'server-snippet: "location /admin { deny all; }"'),
  ];
  const rewritten = ingress('rewritten', 'rewrite-target: /new');
  // As cert-manager makes it.
  const solver = ingress('solver', 'whitelist-source-range: "0.0.0.0/0,::/0"');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('make the Ingress fail closed if they restrict access', async () => {
    for (const one of guarded) {
      expect((await one.sendRequest()).status, one.name).to.equal(503);
      expect(one.problems(), one.name).to.match(/is ignored.*nginx_annotations/);
    }
  });

  it('are ignored and reported if they do not restrict access', async () => {
    expect((await rewritten.sendRequest('/old')).status).to.equal(200);
    expect(rewritten.service.requests[0]?.url).to.equal('/old');
    expect(rewritten.problems()).to.match(/rewrite-target"\] is ignored/);
    expect((await solver.sendRequest()).status).to.equal(200);
    expect(solver.problems()).to.deep.equal([]);
  });
});
