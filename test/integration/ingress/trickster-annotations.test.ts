import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';

describe('annotations of trickstercache.org', function () {
  this.timeout(60_000);
  const prefix = 'trickstercache.org/';
  const fixture = new IngressFixture();
  const cached = fixture.ingress(
    'cached',
    `
handler: proxycache
cache-name: default
max-ttl: 10m
request-headers: |
  X-Sent: "yes"
  -X-Secret:
response-headers: "Cache-Control: max-age=60"
cors-mode: replace
cors-headers: "Access-Control-Allow-Origin: https://a.test"
`,
    { prefix },
  );
  const bad = fixture.ingress(
    'bad',
    '{max-ttl: "600", sticky: always, no-such: "1", response-headers: "X-Still: here"}',
    { prefix },
  );
  const regex = fixture.ingress('regex', '{use-regex: true, rewrite-target: "/v2/${1}"}', {
    prefix,
    paths: { '/api/(.*)': 'ImplementationSpecific' },
  });
  const moved = fixture.ingress('moved', 'rewrite-target: /new', {
    prefix,
    paths: { '/old': 'Prefix', '/one': 'Exact' },
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('have the same effect as the fields of a cache policy', async () => {
    const first = await cached.sendRequest('/', { headers: { 'x-secret': 'no' } });
    expect(first.headers['access-control-allow-origin']).to.equal('https://a.test');
    expect((await cached.sendRequest()).headers['x-trickster-result']).to.match(/status=hit/);
    expect(cached.service.requests).to.have.length(1);
    expect(cached.service.requests[0]?.headers)
      .to.include({ 'x-sent': '"yes"' })
      .and.not.to.have.property('x-secret');
    expect(cached.problems()).to.deep.equal([]);
  });

  it('are ignored and reported one by one if they are invalid', async () => {
    expect((await bad.sendRequest()).headers['x-still']).to.equal('here');
    expect(bad.problems()).to.have.length(3);
  });

  it('replace the part of a path that was matched', async () => {
    await regex.sendRequest('/api/orders?a=b');
    expect(regex.service.requests[0]?.url).to.equal('/v2/orders?a=b');
    await moved.sendRequest('/old/page');
    await moved.sendRequest('/one');
    expect(moved.service.requests.map(({ url }) => url)).to.deep.equal(['/new/page', '/new']);
  });
});

describe('annotations of trickstercache.org beside policies and the configuration file', function () {
  this.timeout(60_000);
  const prefix = 'trickstercache.org/';
  const fixture = new IngressFixture();
  const affected = fixture.ingress('governed', 'response-headers: "X-Says: annotation"', { prefix });
  fixture.add(`
apiVersion: trickstercache.org/v1alpha1
kind: TricksterCachePolicy
metadata: {name: governed, namespace: shop}
spec:
  targetRefs: [{kind: Ingress, name: governed}]
  responseHeaders: {X-Says: policy}
`);
  const lost = fixture.ingress('lost', '{cache-name: nowhere, response-headers: "X-Still: here"}', {
    prefix,
  });

  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  it('are overridden by a policy that targets the Ingress', async () => {
    expect((await affected.sendRequest()).headers['x-says']).to.equal('policy');
  });

  it('are ignored and reported one by one if they name an entry that the configuration file lacks', async () => {
    expect((await lost.sendRequest()).headers['x-still']).to.equal('here');
    expect(lost.problems()).to.match(/"nowhere" is not in the configuration file/);
  });
});
