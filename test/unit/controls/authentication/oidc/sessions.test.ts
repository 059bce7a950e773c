import { randomBytes } from 'node:crypto';

import { expect } from 'chai';

import { RefreshOwnership } from '../../../../../src/controls/authentication/oidc/refresh-ownership.js';
import { Sealer, type Session } from '../../../../../src/controls/authentication/oidc/session.js';
import { Signer } from '../../../../../src/engine/pipeline/filters/signer.js';

describe('a sealed session', () => {
  it('survives a restart and key rotation until its key is dropped, for its own purpose only', () => {
    const [old, current] = [randomBytes(32), randomBytes(32)];
    const sealed = new Sealer(new Signer(old), 'shop').seal({ user: 'ann' });
    const signer = new Signer();
    signer.setKeys([current, old]);
    expect(new Sealer(signer, 'shop').open(sealed)).to.deep.equal({ user: 'ann' });
    expect(new Sealer(signer, 'other').open(sealed)).to.equal(undefined);
    signer.setKeys([current]);
    expect(new Sealer(signer, 'shop').open(sealed)).to.equal(undefined);
  });
});

describe('the replica that refreshes a session', () => {
  const NOW = 1_800_000_000_000;
  const signer = new Signer();
  const replica = (name: string): RefreshOwnership =>
    new RefreshOwnership({ replica: name, createdAtMs: 0 }, new Sealer(signer, 'shop'));
  const session: Session = {
    id: '1',
    claims: '{}',
    createdAtMs: 0,
    issuedAtMs: 0,
    refreshAtMs: 0,
    expiresAtMs: 0,
    endsAtMs: Infinity,
    replica: 'a',
  };

  it('is the only one whose offer the browser has kept, once that has settled', () => {
    const replicas = ['a', 'b', 'c'].map(replica);
    const kept = replicas.map((one) => one.of(session, undefined, NOW).offer).at(-1);
    const ownersAt = (ms: number): readonly boolean[] =>
      replicas.map((one) => one.of(session, kept, NOW + ms).isOwner);
    expect(ownersAt(100)).to.deep.equal([false, false, false]);
    expect(ownersAt(3_000)).to.deep.equal([false, false, true]);
  });

  it('is any replica in the end, if the client ignores the offers', () => {
    const other = replica('b');
    const owned = Array.from(
      { length: 70 },
      (_, seconds) => other.of(session, undefined, NOW + seconds * 1000).isOwner,
    );
    expect(owned.indexOf(true)).to.equal(61);
  });
});
