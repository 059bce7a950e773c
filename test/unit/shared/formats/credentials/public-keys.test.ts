import { generateKeyPairSync } from 'node:crypto';
import { expect } from 'chai';
import { publicKeysOf } from '../../../../../src/shared/formats/credentials/public-keys.js';

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });

describe('public keys of an issuer', () => {
  it('are read from a JSON Web Key Set, and private parts stay behind', () => {
    const key = { ...privateKey.export({ format: 'jwk' }), kid: 'a' };
    expect(publicKeysOf(JSON.stringify({ keys: [key, { kty: 'oct', k: 'c2VjcmV0' }] }))).to.deep.equal([
      { ...publicKey.export({ format: 'jwk' }), kid: 'a' },
    ]);
  });

  it('are read from PEM', () => {
    const pem = publicKey.export({ format: 'pem', type: 'spki' });
    expect(publicKeysOf(`\n${pem}`)).to.deep.equal([publicKey.export({ format: 'jwk' })]);
  });

  for (const [text, problem] of [
    ['secret words', 'not a JSON Web Key Set or PEM'],
    ['{"kid":"a"}', 'the key set has no "keys" list'],
    ['{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}', 'no RSA, EC or OKP key found'],
  ] as const) {
    it(`are none in ${text}`, () => {
      expect(publicKeysOf(text)).to.equal(problem);
    });
  }
});
