import { X509Certificate } from 'node:crypto';

import { expect } from 'chai';

import { TrustStore } from '../../../../src/engine/transport/openssl/trust-store.js';
import { FallbackTrustStore } from '../../../../src/engine/transport/tls/fallback-trust-store.js';
import { issueCertificate } from '../../../../src/shared/formats/tls/issue-certificate.js';
import { expired, forge, TestAuthority } from '../../../support/certificates.js';

describe('the verifier for installations without koffi', () => {
  const root = new TestAuthority('root');
  const upper = new TestAuthority('upper', {}, root);
  const lower = new TestAuthority('lower', {}, upper);
  const old = new TestAuthority('old', expired(), root);
  const [alice, carol] = [root.client('alice'), lower.client('carol')];
  const times = { notBefore: new Date(0), notAfter: new Date(Date.now() + 3_600_000) };
  const friend = issueCertificate({ ...times, commonName: 'friend', usage: 'client' }, alice);

  for (const [title, shown, isValid] of [
    ['a client of the root', [alice], true],
    ['intermediates', [carol, lower.self, upper.self], true],
    ['intermediates in the wrong order', [carol, root.self, upper.self, lower.self], true],
    ['a missing intermediate', [carol, upper.self], false],
    ['a forged client', [forge(alice)], false],
    ['a forged intermediate', [carol, lower.self, forge(upper.self)], false],
    ['another CA of the same name', [new TestAuthority('root').client('alice')], false],
    ['an issuer that is no CA', [friend, alice], false],
    ['an expired client', [root.client('late', expired())], false],
    ['an expired intermediate', [old.client('dave'), old.self], false],
    ['a server certificate', [root.server(['alice'])], false],
  ] as const)
    it(`agrees with OpenSSL on ${title}`, () => {
      const [raw, ...issuers] = shown.map(({ certificate }) => new X509Certificate(certificate).raw);
      const peer = { subject: '', subjectAltName: '', raw: raw!, issuers };
      const verdict = new FallbackTrustStore(root.certificate).verify(peer);
      if (isValid) expect(verdict).to.deep.equal(new TrustStore(root.certificate).verify(peer, 2));
      else
        expect(
          [verdict, new TrustStore(root.certificate).verify(peer, 2)].map((one) => typeof one),
        ).to.deep.equal(['string', 'string']);
    });
});
