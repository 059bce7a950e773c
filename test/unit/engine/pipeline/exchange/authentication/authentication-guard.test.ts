import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import { Combined } from '../../../../../../src/controls/authentication/combined.js';
import {
  AuthenticationGuard,
  isDenied,
} from '../../../../../../src/engine/pipeline/exchange/authentication/authentication-guard.js';
import {
  type Admission,
  ANONYMOUS,
  type Authenticator,
  denial,
  type Verdict,
} from '../../../../../../src/engine/pipeline/exchange/authentication/authenticator.js';
import { CONTINUE, SUSPENDED } from '../../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { FieldList } from '../../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../../src/engine/pipeline/exchange/message/heads.js';
import { IdentityFields } from '../../../../../../src/engine/pipeline/exchange/message/identity-fields.js';
import { FakeExchange, fieldsOf } from '../../../../../support/engine/fake-exchange.js';
import { SESSION_COOKIES } from '../../../../../../src/engine/pipeline/exchange/steps/response-steps.js';

const ANN: Admission = { allowed: true, user: 'ann', principal: 'ann', identity: ['x-user', 'ann'] };
const DENIED = denial(401, 'no password', 'Basic');
const SIGN_IN = {
  ...denial(302, 'no session'),
  response: {
    fields: new FieldList(['location', '/login', 'set-cookie', 'state=1']),
    body: Buffer.from('login'),
  },
};

function method(verdict: Verdict | Promise<Verdict>, rest: Partial<Authenticator> = {}): Authenticator {
  return { identityFields: new IdentityFields(['X-User']), authenticate: () => verdict, ...rest };
}

/** Sends a request with a forged identity. `forwarded` holds the backend's headers, if it gets the request. */
async function send(
  authenticator: Authenticator,
  given: { isObserver?: boolean; leaves?: boolean; headers?: Record<string, string> } = {},
) {
  const exchange = new FakeExchange({
    method: 'POST',
    headers: { 'x-user': 'admin', x_user: 'admin', ...given.headers },
  });
  const guard = new AuthenticationGuard(authenticator, given.isObserver);
  const outcome = guard.admit(exchange);
  exchange.closed = given.leaves === true;
  if (outcome === SUSPENDED) await setImmediate();
  const head = new PlainResponseHead(200, new FieldList());
  guard.respond(exchange, head);
  const forwarded =
    outcome === CONTINUE || exchange.proceeded > 0 ? fieldsOf(exchange.request.fields) : undefined;
  return { exchange, forwarded, status: exchange.status, added: fieldsOf(head.fields) };
}

describe('AuthenticationGuard', () => {
  for (const timing of ['at once', 'later']) {
    const deciding = (verdict: Verdict) => method(timing === 'later' ? Promise.resolve(verdict) : verdict);

    it(`replaces a forged identity and records the caller, ${timing}`, async () => {
      const { exchange, forwarded } = await send(deciding(ANN));
      expect(forwarded).to.deep.equal({ 'x-user': 'ann' });
      expect(exchange.caller?.principal).to.equal('ann');
    });

    it(`stops a denied request, ${timing}`, async () => {
      const { exchange, forwarded, status } = await send(deciding(DENIED));
      expect([forwarded, status, exchange.sent]).to.deep.equal([
        undefined,
        401,
        { 'www-authenticate': 'Basic' },
      ]);
    });
  }

  it('as an observer forwards a denied request without an identity', async () => {
    const { exchange, forwarded } = await send(method(DENIED), { isObserver: true });
    expect([forwarded, exchange.caller]).to.deep.equal([{}, undefined]);
  });

  it('fails closed', async () => {
    expect(await send(method(Promise.reject(new Error('broken'))))).to.include({
      forwarded: undefined,
      status: 500,
    });
  });

  it('does nothing once the client has left', async () => {
    for (const verdict of [() => Promise.resolve(ANN), () => Promise.reject(new Error('broken'))])
      expect(await send(method(verdict()), { leaves: true })).to.include({ forwarded: undefined, status: 0 });
  });

  it('records a session cookie apart from other response headers', async () => {
    const { exchange, added } = await send(
      method({ ...ANN, response: ['set-cookie', 'session=1', 'x-quota', '5'] }),
    );
    expect(added).to.deep.equal({ 'x-quota': '5' });
    expect([...SESSION_COOKIES.get(exchange)!.values()]).to.deep.equal([['session=1']]);
  });

  it("applies a service's edits", async () => {
    const edit: Admission['editRequest'] = (fields) => {
      fields.set('x-user', 'edited');
    };
    const { forwarded, added } = await send(method({ ...ANN, editRequest: edit, editResponse: edit }));
    for (const fields of [forwarded, added]) expect(fields).to.include({ 'x-user': 'edited' });
  });

  it('sends a denial with a cookie as private', async () => {
    const { exchange } = await send(method(SIGN_IN));
    expect(exchange.sent).to.include({ location: '/login', 'set-cookie': 'state=1', 'content-length': '5' });
    expect(exchange.sent['cache-control']).to.contain('private');
    expect(isDenied(exchange)).to.equal(true);
  });

  it('sends no sign-in redirect to a gRPC client', async () => {
    expect(await send(method(SIGN_IN), { headers: { 'content-type': 'application/grpc' } })).to.include({
      status: 401,
    });
  });
});

describe('AuthenticationGuard with several methods', () => {
  it('removes the identity headers of a method that did not run', async () => {
    const first = method(ANONYMOUS, { identityFields: new IdentityFields([]) });
    expect((await send(new Combined('any', [first, method(ANN)]))).forwarded).to.deep.equal({});
  });

  it('stops at a late denial if all must allow', async () => {
    expect(await send(new Combined('all', [method(Promise.resolve(DENIED)), method(ANN)]))).to.include({
      forwarded: undefined,
      status: 401,
    });
  });

  it('forwards the Authorization header that one of them provides', async () => {
    const methods = [method({ ...ANN, authorization: 'token' }), method(ANONYMOUS)];
    expect((await send(new Combined('all', methods))).forwarded).to.include({ authorization: 'token' });
  });

  it('prefers a final denial, and then a sign-in redirect', async () => {
    const methods = [method(DENIED), method(SIGN_IN)];
    expect(await send(new Combined('any', methods))).to.include({ status: 302 });
    methods.push(method({ ...denial(403, 'blocked'), isFinal: true }));
    expect(await send(new Combined('any', methods))).to.include({ status: 403 });
  });

  it('hides the credentials of each, and closes each', () => {
    const calls: string[] = [];
    const note = (call: string) => () => {
      calls.push(call);
    };
    const guard = new AuthenticationGuard(
      new Combined('any', [
        method(ANN),
        method(ANN, { strip: note('strip a'), hideInUrl: (url) => url.replace('a', '') }),
        method(ANN, { strip: note('strip b'), stripOwn: note('own b'), close: note('close b') }),
      ]),
    );
    const { request } = new FakeExchange();
    guard.credentials?.strip?.(request);
    guard.credentials?.stripOwn?.(request);
    guard.close();
    expect(calls).to.deep.equal(['strip a', 'strip b', 'strip a', 'own b', 'close b']);
    expect(guard.credentials?.hideInUrl?.('/?ab')).to.equal('/?b');
  });

  it('declares credentials only if a method has some', () => {
    const credentialsOf = (rest = {}) =>
      new AuthenticationGuard(new Combined('any', [method(ANN, rest)])).credentials;
    expect(credentialsOf()).to.equal(undefined);
    expect(credentialsOf({ strip: () => undefined })?.strip).to.be.a('function');
  });
});
