import { randomBytes } from 'node:crypto';

import { expect } from 'chai';

import { SessionTokens } from '../../../../../src/engine/pipeline/filters/session-token.js';

const SESSION = { rule: 'r', upstream: 'u', endpoint: '10.0.0.1:80', createdAtMs: 1000, usedAtMs: 2000 };

describe('SessionTokens', () => {
  const [first, second, third] = [randomBytes(32), randomBytes(32), randomBytes(32)];

  it('are understood by whoever has the key, for their rule', () => {
    const token = new SessionTokens(first).seal(SESSION);
    expect(new SessionTokens(first).open(token, 'r')).to.deep.equal({ ...SESSION, isAging: false });
    expect(new SessionTokens(first).open(token, 'other')).to.equal(undefined);
    expect(new SessionTokens(second).open(token, 'r')).to.equal(undefined);
    expect(new SessionTokens().open(token, 'r')).to.equal(undefined);
  });

  it('stay good when another key signs, and are known as old ones, until their key is gone', () => {
    const tokens = new SessionTokens(first);
    const token = tokens.seal(SESSION);
    tokens.setKeys([second, first]);
    expect(tokens.open(token, 'r')).to.deep.equal({ ...SESSION, isAging: true });
    expect(tokens.open(tokens.seal(SESSION), 'r')).to.include({ isAging: false });
    tokens.setKeys([third, second]);
    expect(tokens.open(token, 'r')).to.equal(undefined);
  });

  it('refuse everything else', () => {
    const tokens = new SessionTokens(first);
    const [content = '', signature = ''] = tokens.seal(SESSION).split('.');
    const other = Buffer.from(JSON.stringify(['x', 'y', 1, 1])).toString('base64url');
    for (const token of ['', '.', 'a.b', content, `${other}.${signature}`, `${content}.${signature}.x`]) {
      expect(tokens.open(token, 'r'), token).to.equal(undefined);
    }
  });
});
