import { X509Certificate } from 'node:crypto';

import { AsnConvert } from '@peculiar/asn1-schema';
import { Certificate, Validity } from '@peculiar/asn1-x509';
import { expect } from 'chai';

import { chainValidity, validityProblem } from '../../../../../src/shared/formats/tls/chain-validity.js';
import { TestAuthority } from '../../../../support/certificates.js';

const NOW = Date.now();
const MINUTE = 1 / 1440;
const inDays = (days: number): Date => new Date(NOW + days * 86_400_000);
const period = (from: number, until: number) => ({ notBefore: inDays(from), notAfter: inDays(until) });
const parse = ({ certificate }: { certificate: string }): X509Certificate => new X509Certificate(certificate);

/** The same name and key with other dates, and optionally from another issuer. The signature is not renewed. */
function reissued(
  authority: TestAuthority,
  from: number,
  until: number,
  issuer?: TestAuthority,
): X509Certificate {
  const parsed = AsnConvert.parse(parse(authority).raw, Certificate);
  parsed.tbsCertificate.validity = new Validity(period(from, until));
  if (issuer)
    parsed.tbsCertificate.issuer = AsnConvert.parse(parse(issuer).raw, Certificate).tbsCertificate.subject;
  return new X509Certificate(Buffer.from(AsnConvert.serialize(parsed)));
}

describe('the validity of a served chain', () => {
  const root = new TestAuthority('Root', period(-900, 900));
  const oldRoot = new TestAuthority('Old root', period(-900, -1));
  const issuer = new TestAuthority('Issuer', period(-400, 400), root);
  const leafOf = (from: number, until: number) => parse(issuer.server(['a.test'], period(from, until)));
  const leaf = leafOf(-10, 80);
  const crossSigned = reissued(root, -900, -1, oldRoot);

  function verdict(
    first: X509Certificate,
    others: readonly X509Certificate[],
    roots: readonly X509Certificate[] = [],
  ): string {
    const problem = validityProblem(
      chainValidity(first, others, () => roots),
      NOW,
    );
    return problem ? `${problem.issuer ?? 'leaf'} ${problem.state}` : 'valid';
  }

  for (const [name, first, others, expected] of [
    ['a current chain', leaf, [parse(issuer), parse(root)], 'valid'],
    ['an expired leaf', leafOf(-10, -1), [parse(issuer)], 'leaf expired'],
    ['a leaf with 13 days left', leafOf(-10, 13), [], 'leaf expiring'],
    ['a leaf for tomorrow', leafOf(1, 80), [], 'leaf not-yet-valid'],
    ['a leaf from a CA whose clock is a minute ahead', leafOf(MINUTE, 80), [], 'valid'],
    ['an intermediate with 3 days left', leaf, [reissued(issuer, -400, 3)], 'CN=Issuer expiring'],
    ['an expired intermediate', leaf, [parse(root), reissued(issuer, -400, -1)], 'CN=Issuer expired'],
    ['an intermediate for tomorrow', leaf, [reissued(issuer, 1, 400)], 'CN=Issuer not-yet-valid'],
    [
      'an expired intermediate beside its renewal',
      leaf,
      [reissued(issuer, -400, -1), parse(issuer)],
      'valid',
    ],
    ['an expired certificate outside the path', leaf, [parse(issuer), parse(oldRoot)], 'valid'],
    ['an expired private root', leaf, [parse(issuer), reissued(root, -900, -1)], 'CN=Root expired'],
    [
      'an expired cross-signed root beside that root',
      leaf,
      [parse(issuer), crossSigned, parse(root), parse(oldRoot)],
      'valid',
    ],
  ] as const)
    it(`is "${expected}" for ${name}`, () => {
      expect(verdict(first, others)).to.equal(expected);
    });

  it('ignores an expired cross-signed root only if clients trust that root', () => {
    const others = [parse(issuer), crossSigned];
    expect(verdict(leaf, others, [parse(root)])).to.equal('valid');
    expect(verdict(leaf, others)).to.equal('CN=Root expired');
  });

  it('counts an expired intermediate of a trusted root', () => {
    expect(verdict(leaf, [reissued(issuer, -400, -1)], [parse(root)])).to.equal('CN=Issuer expired');
  });
});
