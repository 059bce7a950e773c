import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';

describe('hosts that annotations of ingress-nginx add', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const shop = fixture.ingress('shop', '{server-alias: "Store.test, *.shops.test, taken.test, ~^www.+$"}');
  fixture.ingress('cart', '', { host: 'shop.test', paths: { '/cart': 'Prefix' } });
  fixture.ingress('taken', '');
  fixture.ingress('bare', 'from-to-www-redirect: true');
  fixture.ingress('www', 'from-to-www-redirect: true', { host: 'www.named.test' });
  fixture.ingress('both', 'from-to-www-redirect: true', { host: 'two.test' });
  fixture.ingress('both-www', '', { host: 'www.two.test' });

  before(() => fixture.start());
  after(() => fixture.stop());

  const bodyAt = async (host: string, path = '/') => (await fixture.sendRequest({ host, path })).body;

  it('serve all paths of their main host, from every Ingress', async () => {
    expect(await bodyAt('store.test')).to.equal('shop');
    expect(await bodyAt('eu.shops.test')).to.equal('shop');
    expect(await bodyAt('store.test', '/cart/1')).to.equal('cart');
  });

  it('do not take over a host for which an Ingress has a rule', async () => {
    expect(await bodyAt('taken.test')).to.equal('taken');
    expect(await bodyAt('www.two.test')).to.equal('both-www');
  });

  it('are reported if server-alias has an unsupported name', () => {
    expect(shop.problems()).to.match(/~\^www/);
  });

  it('redirect between a name with and without www', async () => {
    const toBare = await fixture.sendRequest({ host: 'www.bare.test', path: '/a/?b=c' });
    expect([toBare.status, toBare.headers.location]).to.match(/^308,http:\/\/bare\.test:\d+\/a\/\?b=c$/);
    const toWww = await fixture.sendRequest({ host: 'named.test', path: '/' });
    expect([toWww.status, toWww.headers.location]).to.match(/^308,http:\/\/www\.named\.test:\d+\/$/);
  });
});

describe('a host of an Ingress', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const ours = fixture.ingress('ours', '{}', { host: 'own.test', paths: { '/a': 'Prefix' } });
  fixture.addService(new FixtureService('theirs', [], { namespace: 'theirs' }));
  // Objects of one age are in the order of their namespaces.
  fixture.add(k8s.ingress('theirs/guest', { rules: [k8s.ingressRule('own.test', 'theirs', '/b')] }));

  // Whoever has a Gateway says himself which namespaces may serve there.
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  it('belongs to one namespace, also where Gateways have addresses of their own', async () => {
    expect((await ours.sendRequest('/a')).status).to.equal(200);
    expect((await fixture.sendRequest({ host: 'own.test', path: '/b' })).status).to.equal(404);
    expect(fixture.problemsOf('guest')).to.match(/own\.test belongs to routes in namespace shop/);
  });
});
