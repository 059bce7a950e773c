import { hashSync } from 'bcryptjs';
import { expect } from 'chai';
import { PasswordThread } from '../../../../../../src/controls/authentication/basic/passwords/password-verifier.js';

const ANN = { namespace: 'a', isWaiting: () => true };

describe('the thread that verifies passwords', () => {
  let thread: PasswordThread;

  beforeEach(() => {
    thread = new PasswordThread();
  });

  afterEach(() => thread.close());

  it('leaves this one free', async () => {
    const stored = hashSync('geheim', 10);
    let turns = 0;
    const ticking = setInterval(() => turns++, 1);
    try {
      const found = await Promise.all(
        ['geheim', 'wrong'].map((password) => thread.verify(password, stored, ANN)),
      );
      expect(found).to.deep.equal([true, false]);
      expect(turns).to.be.greaterThan(10);
    } finally {
      clearInterval(ticking);
    }
  });

  it('comes back after it has ended, and fails the calls that were waiting', async () => {
    const stored = hashSync('geheim', 12);
    const waiting = thread.verify('geheim', stored, ANN).catch((error: unknown) => String(error));
    await thread.close();
    expect(await waiting).to.contain('the password verification thread stopped');
    expect(await thread.verify('geheim', hashSync('geheim', 4), ANN)).to.equal(true);
  });
});
