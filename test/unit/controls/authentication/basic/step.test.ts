import { hashSync } from 'bcryptjs';
import { expect } from 'chai';
import type { Verdict } from '../../../../../src/engine/pipeline/exchange/authentication/authenticator.js';
import {
  BasicAuthenticator,
  type BasicOptions,
} from '../../../../../src/controls/authentication/basic/step.js';
import { verifyPassword } from '../../../../../src/controls/authentication/basic/passwords/verify-password.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

/** Verifies at once, and records its calls. */
class CountingVerifier {
  readonly requests: string[] = [];
  fault: Error | undefined;

  async verify(password: string, stored: string): Promise<boolean> {
    this.requests.push(stored);
    await Promise.resolve();
    if (this.fault) throw this.fault;
    return verifyPassword(password, stored);
  }
}

const BCRYPT = hashSync('geheim', 4);

describe('basic authentication', () => {
  let verifier: CountingVerifier;
  let nowMs: number;

  beforeEach(() => {
    verifier = new CountingVerifier();
    nowMs = 0;
  });

  function authenticator(options: Partial<BasicOptions> = {}): BasicAuthenticator {
    return new BasicAuthenticator({
      realm: 'The "team"',
      users: new Map([['jürgen', BCRYPT]]),
      prompt: true,
      forwardCredentials: false,
      verifier,
      now: () => nowMs,
      ...options,
    });
  }

  function sendRequest(tested: BasicAuthenticator, credentials?: string): Verdict | Promise<Verdict> {
    const authorization = `Basic ${Buffer.from(credentials ?? '').toString('base64')}`;
    return tested.authenticate(
      new FakeExchange(credentials === undefined ? {} : { headers: { authorization } }),
    );
  }

  it('denies everybody without users, and another scheme', async () => {
    expect(await sendRequest(authenticator({ users: new Map() }), 'ann:')).to.include({ status: 401 });
    const bearer = new FakeExchange({ headers: { authorization: 'Bearer a' } });
    expect(await authenticator().authenticate(bearer)).to.include({ status: 401 });
  });

  it('lets a user with the right password in and tells the backend who it is', async () => {
    const verdict = await sendRequest(authenticator({ userHeader: 'X-User' }), 'jürgen:geheim');
    expect(verdict).to.deep.include({
      allowed: true,
      user: 'jürgen',
      identity: ['x-user', Buffer.from('jürgen').toString('latin1')],
    });
  });

  it('challenges every other client', async () => {
    for (const credentials of [undefined, 'jürgen:wrong', 'nobody:geheim', 'jürgen', 'jürgen:']) {
      expect(await sendRequest(authenticator(), credentials)).to.deep.include({
        allowed: false,
        status: 401,
        challenges: ['Basic realm="The \\"team\\"", charset="UTF-8"'],
      });
    }
  });

  it('verifies a password for users that do not exist as well', async () => {
    expect(await sendRequest(authenticator(), 'nobody:geheim')).to.include({ status: 401 });
    expect(verifier.requests).to.deep.equal([BCRYPT]);
  });

  it('caches right passwords for minutes and wrong ones for seconds', async () => {
    const tested = authenticator();
    await sendRequest(tested, 'jürgen:geheim');
    await sendRequest(tested, 'jürgen:wrong');
    nowMs = 9_000;
    expect(sendRequest(tested, 'jürgen:geheim')).to.include({ allowed: true });
    expect(sendRequest(tested, 'jürgen:wrong')).to.include({ allowed: false });
    nowMs = 290_000;
    expect(sendRequest(tested, 'jürgen:geheim')).to.include({ allowed: true });
    await sendRequest(tested, 'jürgen:wrong');
    nowMs = 310_000;
    await sendRequest(tested, 'jürgen:geheim');
    expect(verifier.requests).to.have.length(4);
  });

  it('verifies once for requests that come together', async () => {
    const tested = authenticator();
    const verdicts = await Promise.all([1, 2, 3].map(async () => sendRequest(tested, 'jürgen:geheim')));
    expect(verdicts.map(({ allowed }) => allowed)).to.deep.equal([true, true, true]);
    expect(verifier.requests).to.have.length(1);
  });

  it('denies every client while passwords cannot be verified, and remembers nothing of it', async () => {
    const tested = authenticator();
    verifier.fault = new Error('the thread is gone');
    expect(await sendRequest(tested, 'jürgen:geheim')).to.include({ allowed: false, status: 503 });
    verifier.fault = undefined;
    expect(await sendRequest(tested, 'jürgen:geheim')).to.include({ allowed: true });
  });

  it('takes the credentials out of the request unless the backend wants them', () => {
    const { request } = new FakeExchange({ headers: { authorization: 'Basic x', accept: '*/*' } });
    expect(authenticator({ forwardCredentials: true }).strip).to.equal(undefined);
    authenticator().strip?.(request);
    expect(request.fields.toList().toFlat()).to.deep.equal(['accept', '*/*']);
  });

  it('responds at once where a hash takes no time', () => {
    const tested = authenticator({ users: new Map([['a', '{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=']]) });
    expect(sendRequest(tested, 'a:password')).to.include({ allowed: true });
    expect(sendRequest(tested, 'a:Password')).to.include({ allowed: false });
  });
});
