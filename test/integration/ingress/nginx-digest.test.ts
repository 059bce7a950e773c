import { hash } from 'node:crypto';

import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

const md5 = (...parts: readonly string[]): string => hash('md5', parts.join(':'));

describeOverProtocols('auth-type: digest of ingress-nginx', function (protocol) {
  this.timeout(60_000);
  const fixture = new IngressFixture(protocol);
  const lines = [`alice:lab:${md5('alice:lab:secret')}`, `bob:other:${md5('bob:lab:secret')}`];
  fixture.add(
    `{apiVersion: v1, kind: Secret, metadata: {name: users, namespace: shop}, stringData: {auth: "\\uFEFF${lines.join('\\r\\n')}"}}`,
  );
  const camera = fixture.ingress('camera', '{auth-type: digest, auth-secret: users, auth-realm: lab}');
  const empty = fixture.ingress('empty', '{auth-type: digest, auth-secret: users, auth-realm: nobody}');

  // Each gateway has nonces of its own.
  before(() => fixture.start({ isMigrated: false, engine: { workers: 2 } }));
  after(() => fixture.stop());

  const newNonce = async () =>
    /nonce="([^"]+)"/.exec(String((await camera.sendRequest()).headers['www-authenticate']))![1]!;
  function sendRequest(
    nonce: string,
    { user = 'alice', password = 'secret', nc = '00000001', uri = '/%7Ea?b,c' } = {},
  ) {
    const response = md5(md5(user, 'lab', password), nonce, nc, 'xyz', 'auth', md5('GET', uri));
    const authorization = `Digest username="${user}", realm="lab", nonce="${nonce}", uri="${uri}", cnonce="xyz", nc=${nc}, qop=auth, response="${response}"`;
    return camera.sendRequest('/%7Ea?b,c', { headers: { authorization } });
  }

  it('accepts one nonce on every worker, and removes the credentials for the backend', async () => {
    const nonce = await newNonce();
    for (let count = 1; count < 10; count++)
      expect((await sendRequest(nonce, { nc: `0000000${count}` })).status).to.equal(200);
    expect(camera.service.requests.at(-1)?.headers).not.to.have.property('authorization');
  });

  it('refuses a replayed request', async () => {
    const nonce = await newNonce();
    expect((await sendRequest(nonce)).status).to.equal(200);
    for (let time = 0; time < 10; time++)
      expect((await sendRequest(nonce)).headers['www-authenticate']).to.include('stale=true');
  });

  it('refuses a wrong password, user, URI or nonce', async () => {
    for (const wrong of [{ password: 'guess' }, { user: 'bob' }, { uri: '/other' }])
      expect((await sendRequest(await newNonce(), wrong)).status).to.equal(401);
    expect((await sendRequest(`${Date.now()}-a.b`)).status).to.equal(401);
  });

  it('fails closed if the realm has no user', async () => {
    expect((await empty.sendRequest()).status).to.equal(500);
    expect(empty.problems()).to.match(/no htdigest entry for the realm "nobody"/);
  });
});
