import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';

const LOGIN = { authentication: { basic: { ...BASIC, userHeader: 'X-User' } } };
const OFFICE = { ipACL: { allow: ['192.0.2.0/24'] } };
const SNIPPET = { nginx: { locationSnippet: 'set $unused 1;' } };
const limitBy = (key: string) => ({ rateLimits: [{ limit: 2, window: '24h', keys: [key] }] });
const WRONG = { authorization: `Basic ${btoa('ann:wrong')}` };

const OTHERS = {
  limit: limitBy('client_ip'),
  'snippet-limit': { ...SNIPPET, ...limitBy('client_ip') },
  'user-limit': limitBy('header:X-User'),
  list: OFFICE,
};

describe('a login and a list or limit in two policies of one route', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();

  async function statusesOf(name: string, ...requests: Record<string, string>[]): Promise<number[]> {
    const statuses = [];
    for (const headers of requests)
      statuses.push((await fixture.send({ host: `${name}.test`, path: '/', headers })).status);
    return statuses;
  }

  before(async () => {
    fixture.service('app', (_request, response) => response.end());
    for (const [name, other] of Object.entries(OTHERS))
      for (const [order, policies] of Object.entries({ first: [LOGIN, other], last: [other, LOGIN] })) {
        fixture.route(`${name}-${order}`);
        for (const policy of policies) fixture.traffic(`${name}-${order}`, policy);
      }
    await fixture.start(1);
  });

  after(() => fixture.stop());

  for (const order of ['first', 'last'])
    describe(`with the login's policy created ${order}`, () => {
      for (const name of ['limit', 'snippet-limit'])
        it(`the limit counts wrong passwords: ${name}`, async () => {
          expect(await statusesOf(`${name}-${order}`, WRONG, WRONG, WRONG)).to.deep.equal([401, 401, 429]);
        });

      it('a denied address cannot tell a wrong password from the right one', async () => {
        expect(await statusesOf(`list-${order}`, WRONG, passwordOf('ann'))).to.deep.equal([403, 403]);
      });

      it('a limit by identity counts only verified users', async () => {
        const [forged, ann] = [{ ...WRONG, 'x-user': 'ann' }, passwordOf('ann')];
        expect(
          await statusesOf(`user-limit-${order}`, forged, forged, ann, ann, ann, passwordOf('bob')),
        ).to.deep.equal([401, 401, 200, 200, 429, 200]);
      });
    });
});
