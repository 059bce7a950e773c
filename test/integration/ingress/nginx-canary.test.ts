import { expect } from 'chai';

import { IngressFixture, type FixtureIngress } from '../../support/ingress/ingress-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import type { TestRequest } from '../../support/send-request.js';

describeOverProtocols('canaries of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  /** An Ingress and its canary, which has the same host. */
  const pair = (name: string, annotations: string, paths?: Readonly<Record<string, 'Exact' | 'Prefix'>>) => ({
    main: fixture.ingress(name, '{}'),
    canary: fixture.ingress(`${name}-canary`, `{canary: true, ${annotations}}`, {
      host: `${name}.test`,
      ...(paths && { paths }),
    }),
  });
  const header = pair('header', 'canary-by-header: X-Canary');
  const value = pair('value', 'canary-by-header: X-Canary, canary-by-header-value: tester');
  const pattern = pair('pattern', 'canary-by-header: X-Canary, canary-by-header-pattern: "^(eu|us)-"');
  const cookie = pair(
    'cookie',
    'canary-by-cookie: beta, canary-by-header: X-Canary, canary-weight: 100, canary-weight-total: 50',
  );
  const weight = pair('weight', 'canary-weight: 25');
  const total = pair('total', 'canary-weight: 1, canary-weight-total: 1000');
  const lost = pair('lost', 'canary-weight: 100', { '/other': 'Exact' });
  const idle = pair('idle', 'canary-weight: 0');
  const capital = fixture.ingress('capital', '{}');
  fixture.ingress('capital-canary', '{canary: "True", canary-by-header: X-Canary}', { host: 'capital.test' });

  before(() => fixture.start());
  after(() => fixture.stop());

  const isCanary = async ({ main }: { readonly main: FixtureIngress }, sending?: TestRequest) =>
    (await main.sendRequest('/some/path', sending)).body.endsWith('canary');
  const by = (name: string, text: string): TestRequest => ({ headers: { [name]: text } });

  it('are selected by a header', async () => {
    expect(await isCanary(header)).to.equal(false);
    expect(await isCanary(header, by('x-canary', 'always'))).to.equal(true);
    expect(await isCanary(header, by('x-canary', 'never'))).to.equal(false);
    expect(await isCanary(value, by('x-canary', 'tester'))).to.equal(true);
    expect(await isCanary(value, by('x-canary', 'always'))).to.equal(false);
    expect(await isCanary(pattern, by('x-canary', 'eu-west'))).to.equal(true);
    expect(await isCanary(pattern, by('x-canary', 'asia-eu-'))).to.equal(false);
  });

  it('are recognized with other spellings of canary: true', async () => {
    expect(await isCanary({ main: capital })).to.equal(false);
    expect(await isCanary({ main: capital }, by('x-canary', 'always'))).to.equal(true);
    expect(fixture.problemsOf('capital-canary')).to.deep.equal([]);
  });

  it('check the header before the cookie and the cookie before the weight', async () => {
    expect(await isCanary(cookie)).to.equal(true);
    expect(await isCanary(cookie, by('cookie', 'a=b; beta=never'))).to.equal(false);
    expect(await isCanary(cookie, by('cookie', 'alphabeta=never'))).to.equal(true);
    expect(await isCanary(cookie, { headers: { cookie: 'beta=never; a=b', 'x-canary': 'always' } })).to.equal(
      true,
    );
    expect(await isCanary(cookie, { headers: { cookie: 'beta=always', 'x-canary': 'never' } })).to.equal(
      false,
    );
  });

  it('get the share of requests that canary-weight sets', async () => {
    const shareOf = async (served: { readonly main: FixtureIngress }) => {
      let canaries = 0;
      for (let time = 0; time < 40; time += 1) canaries += (await isCanary(served)) ? 1 : 0;
      return canaries;
    };
    expect(await shareOf(weight)).to.equal(10);
    expect(await shareOf(total)).to.equal(0);
    expect(await shareOf(idle)).to.equal(0);
  });

  it('get no requests without a main Ingress, which is reported', async () => {
    expect((await lost.main.sendRequest('/other')).body).to.equal('lost');
    expect(lost.canary.problems()).to.match(/no other Ingress of this namespace has the same host/);
    expect(weight.canary.problems()).to.deep.equal([]);
  });
});
