import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';

describe('the Location of redirects of ingress-nginx', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const near = lab.ingress('near', '{permanent-redirect: /new, relative-redirects: true}');
  const far = lab.ingress('far', '{permanent-redirect: "https://other.test/new", relative-redirects: true}');
  const cut = lab.ingress('cut', '{force-ssl-redirect: true, preserve-trailing-slash: false}');

  before(() => lab.start());
  after(() => lab.stop());

  it('is relative on demand, where the host stays', async () => {
    expect((await near.ask('/old')).headers.location).to.equal('/new');
    expect((await far.ask('/old')).headers.location).to.equal('https://other.test/new');
  });

  it('loses the slash at the end of its path on demand', async () => {
    expect((await cut.ask('/a/')).headers.location).to.equal('https://cut.test/a');
    expect((await cut.ask('/a?to=/')).headers.location).to.equal('https://cut.test/a?to=/');
  });
});
