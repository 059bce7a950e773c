import { expect } from 'chai';
import * as fc from 'fast-check';
import { exportJWK, generateKeyPair, type JWTPayload, jwtVerify, SignJWT } from 'jose';

import { exactClaimsOf, parseClaims } from '../../../../../src/controls/authentication/jwt/claims.js';
import { JWT_ALGORITHMS } from '../../../../../src/controls/authentication/jwt/definition.js';
import { RecentTokens } from '../../../../../src/controls/authentication/jwt/recent-tokens.js';
import { fixedKeys } from '../../../../../src/controls/authentication/jwt/signing-keys.js';
import { TokenVerifier } from '../../../../../src/controls/authentication/jwt/token-verifier.js';
import type { PublicKey } from '../../../../../src/shared/formats/credentials/public-keys.js';

const NOW = 1_800_000_000;
const OPTIONS = { issuer: 'a', audience: 'shop', currentDate: new Date(NOW * 1000) };

async function signer(alg: string) {
  const { publicKey, privateKey } = await generateKeyPair(alg);
  return {
    jwk: (await exportJWK(publicKey)) as PublicKey,
    sign: (claims: JWTPayload = {}) =>
      new SignJWT({ iss: 'a', aud: 'shop', ...claims }).setProtectedHeader({ alg }).sign(privateKey),
  };
}

async function outcomeOf(verify: () => Promise<{ payload: object }> | { payload: object }): Promise<unknown> {
  try {
    return (await verify()).payload;
  } catch (error) {
    return String(error);
  }
}

describe('the verification of a token whose header is known', function () {
  this.timeout(120_000);

  for (const alg of JWT_ALGORITHMS)
    it(`agrees with jose for ${alg}`, async () => {
      const [own, other] = await Promise.all([signer(alg), signer(alg)]);
      const keys = fixedKeys([own.jwk]);
      const verifier = new TokenVerifier(keys, OPTIONS);
      await verifier.verify(await own.sign());
      const isInline = verifier.verifyAtOnce(await own.sign({ sub: 'b' })) !== undefined;
      expect(isInline).to.equal(!['ES384', 'ES512'].includes(alg));

      const time = fc.integer({ min: NOW - 1, max: NOW + 3 });
      const claims = fc.record(
        { iss: fc.constantFrom('a', 'b'), aud: fc.constantFrom('shop', 'b'), exp: time, nbf: time },
        { requiredKeys: [] },
      );
      const edit = fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom('', '.', '=', 'A', ' ', '+', '\u0141'));
      const property = fc.property(claims, fc.nat(4), fc.option(edit, { freq: 2 }), async (set, by, cut) => {
        let token = await (by === 0 ? other : own).sign(set);
        if (cut) {
          const at = token.length - (cut[0] % token.length);
          token = token.slice(0, at) + cut[2] + token.slice(at + cut[1]);
        }
        expect(await outcomeOf(() => verifier.verifyAtOnce(token) ?? verifier.verify(token))).to.deep.equal(
          await outcomeOf(() => jwtVerify(token, keys.find, OPTIONS)),
        );
      });
      await fc.assert(property, { numRuns: 60 });
    });

  it('forgets a key when the keys change, also during a verification', async () => {
    const own = await signer('ES256');
    const keys = { ...fixedKeys([own.jwk]) };
    const verifier = new TokenVerifier(keys, OPTIONS);
    const token = await own.sign();
    await verifier.verify(token);
    expect(verifier.verifyAtOnce(token)).not.to.equal(undefined);
    const verifying = verifier.verify(token);
    keys.revision++;
    expect(verifier.verifyAtOnce(token)).to.equal(undefined);
    await verifying;
    expect(verifier.verifyAtOnce(token)).to.equal(undefined);
  });

  it('keeps numbers as they are written', async () => {
    const number = fc.stringMatching(/^-?(0|[1-9]\d{0,20})(\.\d{1,3})?([eE]\d)?$/);
    await fc.assert(
      fc.property(number, fc.constantFrom('{"a":N}', '{"a" :\n[N]}', '{"a":[1, N]}'), (text, form) => {
        const json = form.replace('N', text);
        const claims = exactClaimsOf(
          `.${Buffer.from(json).toString('base64url')}.`,
          JSON.parse(json) as JWTPayload,
        );
        expect(JSON.stringify(claims)).to.equal(JSON.stringify(parseClaims(json)));
      }),
    );
  });

  it('recognizes a repeated token, and few new ones, however many have come before', () => {
    const tokens = new RecentTokens();
    const mistaken = Array.from({ length: 300_000 }, () => tokens.repeats(crypto.randomUUID())).filter(
      Boolean,
    );
    expect(mistaken.length).to.be.below(20_000);
    tokens.repeats('again');
    expect(tokens.repeats('again')).to.equal(true);
  });
});
