import { sign, X509Certificate } from 'node:crypto';

import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { expect } from 'chai';

import { chainProblem } from '../../../../../src/shared/formats/tls/verify-chain.js';
import { issueCertificate } from '../../../../../src/shared/formats/tls/issue-certificate.js';
import { revocationListsOf } from '../../../../../src/shared/formats/tls/x509-details.js';
import { expired, forge, type IssuedCertificate, TestAuthority } from '../../../../support/certificates.js';
import { revocationList } from '../../../../support/revocation-list.js';

describe('the chain of a client', () => {
  const root = new TestAuthority('root');
  const upper = new TestAuthority('upper', {}, root);
  const lower = new TestAuthority('lower', {}, upper);
  const [alice, bob, carol] = [root.client('alice'), upper.client('bob'), lower.client('carol')];
  const parsed = ({ certificate }: IssuedCertificate) => new X509Certificate(certificate);
  const problemOf = (
    shown: readonly IssuedCertificate[],
    { intermediates = 5, crl = '', laterMs = 0, trusted = [root] } = {},
  ) =>
    chainProblem(
      shown.map((one) => parsed(one).raw),
      {
        authorities: trusted.map(({ self }) => parsed(self)),
        intermediates,
        revocations: revocationListsOf(crl),
      },
      Date.now() + laterMs,
    );

  /** The upper authority as the root would have issued it with this extension. */
  function upperWith(extnID: string, value: object): IssuedCertificate {
    const certificate = AsnConvert.parse(parsed(upper.self).raw, x509.Certificate);
    const { tbsCertificate } = certificate;
    const others = [...tbsCertificate.extensions!].filter((one) => one.extnID !== extnID);
    const extnValue = new OctetString(AsnConvert.serialize(value));
    tbsCertificate.extensions = new x509.Extensions([...others, new x509.Extension({ extnID, extnValue })]);
    const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), root.self.privateKey);
    certificate.signatureValue = new Uint8Array(signature).buffer;
    return {
      ...upper.self,
      certificate: new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString(),
    };
  }

  it('may be as long as the policy specifies', () => {
    const chain = [carol, lower.self, upper.self];
    expect(problemOf(chain, { intermediates: 2 })).to.equal(undefined);
    expect(problemOf(chain, { intermediates: 1 })).to.match(/unable to verify/);
  });

  it('has no link that is forged, missing, or no authority', () => {
    const times = { notBefore: new Date(0), notAfter: new Date(Date.now() + 60_000) };
    const friend = issueCertificate({ ...times, commonName: 'friend', usage: 'client' }, alice);
    for (const chain of [
      [bob, forge(upper.self)],
      [forge(bob), upper.self],
      [carol, upper.self],
      [friend, alice],
    ])
      expect(problemOf(chain)).to.match(/unable to verify/);
  });

  it('has no link that is not yet valid', () => {
    expect(problemOf([alice], { laterMs: -Date.now() })).to.equal('certificate is not yet valid');
  });

  it('has no link that has expired', () => {
    const old = new TestAuthority('old', expired(), root);
    expect(problemOf([old.client('dave'), old.self])).to.equal('certificate has expired');
  });

  it('keeps to what its authorities allow', () => {
    const last = upperWith(
      x509.id_ce_basicConstraints,
      new x509.BasicConstraints({ cA: true, pathLenConstraint: 0 }),
    );
    expect(problemOf([bob, last])).to.equal(undefined);
    expect(problemOf([carol, lower.self, last])).to.match(/path length/);
    expect(problemOf([bob, upperWith(x509.id_ce_nameConstraints, new x509.NameConstraints())])).to.match(
      /unhandled/,
    );
  });

  it('has no link that is revoked', () => {
    const crl = revocationList(root, upper.self) + revocationList(upper, lower.self);
    expect(problemOf([alice], { crl })).to.equal(undefined);
    expect(problemOf([bob, upper.self], { crl })).to.equal('certificate revoked');
    expect(problemOf([bob], { crl, trusted: [root, upper] })).to.equal('certificate revoked');
  });

  it('needs a current list of each issuer, where there are lists', () => {
    const crl = revocationList(root, root.client('gone'));
    expect(problemOf([bob, upper.self], { crl })).to.equal('unable to get certificate CRL');
    expect(problemOf([alice], { crl, laterMs: 7_200_000 })).to.equal('CRL has expired');
  });

  it('is looked for in a list of thousands', () => {
    const gone = root.client('gone');
    const crl = revocationList(root, ...Array<IssuedCertificate>(4000).fill(gone), alice);
    expect(problemOf([alice], { crl })).to.equal('certificate revoked');
  }).timeout(60_000);
});
