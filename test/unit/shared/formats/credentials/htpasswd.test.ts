import { expect } from 'chai';
import { parseHtpasswd, passwordsOf } from '../../../../../src/shared/formats/credentials/htpasswd.js';

const SHA = '{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=';
const HASHES_ONLY = { allowPlain: false };

describe('lists of users with passwords', () => {
  it('are read line by line, without comments, and the first entry of a user counts', () => {
    const text = `# team\r\nalice:${SHA}:her comment\n\nbob:${SHA}\nalice:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=\n`;
    const { users, problems } = parseHtpasswd(text, HASHES_ONLY);
    expect([...users]).to.deep.equal([
      ['alice', SHA],
      ['bob', SHA],
    ]);
    expect(problems).to.deep.equal([]);
  });

  it('report by line what cannot be used, and never what stood there', () => {
    const text = ['hunter2', ':x', 'carl:hunter2', `dora:$2y$31$${'a'.repeat(53)}`, 'eve:{SHA}short'].join(
      '\n',
    );
    const { users, problems } = parseHtpasswd(text, HASHES_ONLY);
    expect([...users]).to.deep.equal([]);
    expect(problems).to.deep.equal([
      'line 1: missing colon between user and password',
      'line 2: missing username before the colon',
      'line 3: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash',
      'line 4: invalid password hash: the bcrypt cost exceeds 14',
      'line 5: invalid password hash: not a bcrypt, apr1, SHA, SHA-256 crypt or SHA-512 crypt hash',
    ]);
    expect(problems.join()).to.not.contain('hunter2');
  });

  it('take passwords themselves only where that is allowed, and never a damaged hash for one', () => {
    const given = { alice: 'geheim', bob: '$apr1$damaged' };
    expect([...passwordsOf(given, { allowPlain: true }).users]).to.deep.equal([['alice', 'geheim']]);
    expect(passwordsOf(given, HASHES_ONLY).users.size).to.equal(0);
  });
});
