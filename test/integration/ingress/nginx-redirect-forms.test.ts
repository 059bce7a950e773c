import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';

describe('the Location of redirects of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const near = fixture.ingress('near', '{permanent-redirect: /new, relative-redirects: true}');
  const far = fixture.ingress(
    'far',
    '{permanent-redirect: "https://other.test/new", relative-redirects: true}',
  );
  const cut = fixture.ingress('cut', '{force-ssl-redirect: true, preserve-trailing-slash: false}');

  before(() => fixture.start());
  after(() => fixture.stop());

  it('is relative with relative-redirects, unless the host changes', async () => {
    expect((await near.sendRequest('/old')).headers.location).to.equal('/new');
    expect((await far.sendRequest('/old')).headers.location).to.equal('https://other.test/new');
  });

  it('loses its trailing slash with preserve-trailing-slash: false', async () => {
    expect((await cut.sendRequest('/a/')).headers.location).to.equal('https://cut.test/a');
    expect((await cut.sendRequest('/a?to=/')).headers.location).to.equal('https://cut.test/a?to=/');
  });
});
