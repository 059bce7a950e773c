import { expect } from 'chai';
import { Combined } from '../../../../src/controls/authentication/combined.js';
import {
  ANONYMOUS,
  type Authenticator,
  denial,
  type Verdict,
} from '../../../../src/engine/pipeline/exchange/authentication/authenticator.js';
import { IdentityFields } from '../../../../src/engine/pipeline/exchange/message/identity-fields.js';
import { FakeExchange, fieldsOf } from '../../../support/engine/fake-exchange.js';

function always(verdict: Verdict, isSlow = false): Authenticator {
  return {
    identityFields: new IdentityFields([]),
    authenticate: () => (isSlow ? Promise.resolve(verdict) : verdict),
  };
}

const BASIC = denial(401, 'no password', 'Basic');
const BEARER = denial(401, 'no token', 'Bearer');
const FORBIDDEN = denial(403, 'wrong address');
const DOWN = denial(503, 'no keys');

describe('several ways in of which one is enough', () => {
  it('allow a client that one of them knows, without trying the rest', async () => {
    const never: Authenticator = {
      identityFields: new IdentityFields([]),
      authenticate: () => {
        throw new Error('asked');
      },
    };
    for (const isSlow of [false, true]) {
      const ways = [always(FORBIDDEN), always(BASIC, isSlow), always(ANONYMOUS, isSlow), never];
      expect(await new Combined('any', ways).authenticate(new FakeExchange())).to.equal(ANONYMOUS);
    }
  });

  it('tell others every kind of credentials that would do', async () => {
    const ways = [always(FORBIDDEN), always(BASIC), always(DOWN, true), always(BEARER, true)];
    expect(await new Combined('any', ways).authenticate(new FakeExchange())).to.deep.include({
      status: 401,
      challenges: ['Basic', 'Bearer'],
    });
  });

  it('try no further method after the client has left', async () => {
    const exchange = new FakeExchange();
    const verdict = new Combined('any', [always(BASIC, true), always(ANONYMOUS)]).authenticate(exchange);
    exchange.closed = true;
    expect(await verdict).to.include({ allowed: false });
  });

  it('do not deny for good while one of them is unavailable', () => {
    expect(new Combined('any', [always(FORBIDDEN), always(DOWN)]).authenticate(new FakeExchange())).to.equal(
      DOWN,
    );
    expect(new Combined('any', [always(FORBIDDEN)]).authenticate(new FakeExchange())).to.equal(FORBIDDEN);
    expect(new Combined('any', []).authenticate(new FakeExchange())).to.include({ allowed: false });
  });
});

describe('several ways in that all have to be open', () => {
  const alice = { allowed: true, user: 'alice', identity: ['x-user', 'alice'] } as const;

  it('make one identity of what each has found out', async () => {
    const ways = [
      always(alice, true),
      always(ANONYMOUS),
      always({ ...ANONYMOUS, response: ['set-cookie', 'a'] }),
    ];
    expect(await new Combined('all', ways).authenticate(new FakeExchange())).to.deep.include({
      ...alice,
      response: ['set-cookie', 'a'],
    });
  });

  /** Runs a method that verifies `identity`, and then a service that denies the request. */
  function beforeService(identity: readonly string[], headers: Record<string, string>) {
    const exchange = new FakeExchange({ headers });
    let seen = {};
    const service: Authenticator = {
      identityFields: new IdentityFields([]),
      authenticate: ({ request, caller }) => {
        seen = { user: caller?.user, headers: fieldsOf(request.fields) };
        return FORBIDDEN;
      },
    };
    const verdict = new Combined('all', [always({ ...alice, identity }), service]).authenticate(exchange);
    expect(verdict).to.equal(FORBIDDEN);
    return { seen, exchange };
  }

  it("show a service the verified identity in place of the client's", () => {
    const sent = { 'x-user': 'admin', x_user: 'admin', alice: 'kept' };
    const { seen } = beforeService(['x-role', 'guest', ...alice.identity], sent);
    expect(seen).to.deep.equal({
      user: 'alice',
      headers: { 'x-role': 'guest', 'x-user': 'alice', alice: 'kept' },
    });
  });

  it('leave a service the credential that an identity header replaces later', () => {
    const { seen } = beforeService(['authorization', 'verified'], { authorization: 'sent' });
    expect(seen).to.deep.include({ headers: { authorization: 'sent' } });
  });

  it('record no user for a request that a later method denies', () => {
    const { seen, exchange } = beforeService(alice.identity, {});
    expect(seen).to.include({ user: 'alice' });
    expect(exchange.caller).to.equal(undefined);
  });

  it('deny at the first denial, and when there are none', async () => {
    expect(
      await new Combined('all', [always(alice, true), always(BASIC)]).authenticate(new FakeExchange()),
    ).to.equal(BASIC);
    expect(new Combined('all', []).authenticate(new FakeExchange())).to.include({ allowed: false });
  });
});
