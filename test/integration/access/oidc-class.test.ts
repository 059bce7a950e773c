import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { AccessFixture } from '../../support/access/access-fixture.js';
import { TestBrowser } from '../../support/access/test-browser.js';
import { once } from '../../support/until.js';

describe('OpenID Connect as the authenticator of a class', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  let [issuer, directory] = ['', ''];
  const provider = createServer((_request, response) => {
    const endpoints = {
      authorization_endpoint: `${issuer}/login`,
      token_endpoint: 'http://tokens.test/token',
    };
    response
      .writeHead(200, { 'content-type': 'application/json' })
      .end(JSON.stringify({ issuer, ...endpoints }));
  });
  fixture.service('app', (_request, response) => response.end());
  fixture.route('app');

  before(async () => {
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    issuer = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
    directory = mkdtempSync(join(tmpdir(), 'oidc-class-'));
    writeFileSync(join(directory, 'secret'), 'secret');
    const oidc = {
      issuer,
      client_id: 'edge',
      client_secret_file: join(directory, 'secret'),
      scopes: ['groups'],
    };
    await fixture.start(1, {
      authenticators: { sso: { provider: 'oidc', oidc } },
      defaults: { authenticator_name: 'sso' },
    });
  });
  after(async () => {
    await fixture.stop();
    provider.close();
    rmSync(directory, { recursive: true });
  });

  it('starts a login with PKCE, and responds with 502 if the discovered token endpoint is on an origin that is not configured', async () => {
    const browser = new TestBrowser(fixture, 'ann');
    const login = new URL((await browser.open('http://app.test/')).headers.location ?? '');
    const { state = '', ...parameters } = Object.fromEntries(login.searchParams);
    expect(parameters).to.include({
      client_id: 'edge',
      scope: 'openid groups',
      code_challenge_method: 'S256',
    });
    const { status, body } = await browser.open(`http://app.test/oauth2/callback?code=1&state=${state}`);
    expect([status, body.includes('Set the token origin to http://tokens.test')]).to.deep.equal([502, true]);
  });
});
