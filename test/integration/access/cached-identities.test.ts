import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';

describe('the cache behind authentication', () => {
  const fixture = new AccessFixture();

  before(async () => {
    fixture.service('app', ({ headers }, response) => {
      response.setHeader('cache-control', 'max-age=600').end(String(headers['x-session']));
    });
    fixture.route('snippet');
    fixture.cache('snippet');
    fixture.traffic('snippet', {
      nginx: {
        serverSnippets: [{ snippet: 'location = /check { proxy_pass http://app.shop.svc; }' }],
        locationSnippet: 'auth_request /check;',
      },
    });
    fixture.route('password');
    fixture.cache('password');
    fixture.traffic('password', { authentication: { basic: BASIC } });
    fixture.route('open');
    fixture.cache('open');
    await fixture.start();
    // Mutation tests need the engine in their own thread.
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  async function pagesOf(host: string, credentialsOf?: typeof passwordOf): Promise<string[]> {
    const pages = [];
    for (const user of ['ann', 'bob'])
      pages.push(
        (await fixture.send({ host, headers: { 'x-session': user, ...credentialsOf?.(user) } })).body,
      );
    return pages;
  }

  it("shares no page among the users that a snippet's auth_request has allowed", async () => {
    expect(await pagesOf('snippet.test')).to.deep.equal(['ann', 'bob']);
  });

  it('shares no page among users with passwords', async () => {
    expect(await pagesOf('password.test', passwordOf)).to.deep.equal(['ann', 'bob']);
  });

  it('shares the same page on a route without authentication', async () => {
    expect(await pagesOf('open.test')).to.deep.equal(['ann', 'ann']);
  });
});
