import { createPrivateKey, generateKeyPairSync } from 'node:crypto';

import { expect } from 'chai';

import { createLibraries } from '../../../../src/app/translation/libraries.js';
import { issueCertificate } from '../../../../src/shared/formats/tls/issue-certificate.js';

const NOW = Date.UTC(2026, 0, 1);
const DAY = 86_400_000;
const issue = (notAfter = NOW + DAY) =>
  issueCertificate({
    commonName: 'a.test',
    dnsNames: ['A.test', '*.b.test'],
    usage: 'server',
    notBefore: new Date(NOW - 2 * DAY),
    notAfter: new Date(notAfter),
  });

describe('createLibraries', () => {
  const libraries = createLibraries(() => NOW);
  const good = issue();

  it('takes a pair and reports its names', () => {
    const check = libraries.checkCertificate(good.certificate, good.privateKey);
    expect(check)
      .to.deep.include({ ok: true, names: ['a.test', '*.b.test'] })
      .and.not.have.property('warning');
    expect(check)
      .to.have.property('identity')
      .that.matches(/^serial [0-9A-F]+, valid until 2026-/);
  });

  it('takes CRLF line ends, white space after the lines and no last newline', () => {
    const odd = good.certificate.trimEnd().replaceAll('\n', ' \r\n');
    expect(libraries.checkCertificate(odd, good.privateKey.trimEnd())).to.have.property('ok', true);
  });

  it('puts the leaf before its issuers when it comes behind them', () => {
    const issuer = issue().certificate;
    const check = libraries.checkCertificate(issuer + good.certificate, good.privateKey);
    expect(check).to.have.property('chain', `${good.certificate.trimEnd()}\n${issuer.trimEnd()}\n`);
    expect(libraries.checkCertificate(good.certificate + issuer, good.privateKey)).to.not.have.property(
      'chain',
    );
  });

  it('takes keys as OpenSSL writes them: behind their parameters', () => {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
    const sec1 = createPrivateKey(good.privateKey).export({ type: 'sec1', format: 'pem' });
    expect(libraries.checkCertificate(good.certificate, `${parameters}${sec1}`)).to.include({
      ok: true,
    });
    const other = privateKey.export({ type: 'sec1', format: 'pem' });
    expect(libraries.checkCertificate(good.certificate, `${parameters}${other}`)).to.include({ ok: false });
  });

  it('refuses a key of another certificate, and warns of one that has expired', () => {
    expect(libraries.checkCertificate(good.certificate, issue().privateKey)).to.deep.equal({
      ok: false,
      problem: 'has a key that does not match the certificate',
    });
    const old = issue(NOW - DAY);
    expect(libraries.checkCertificate(old.certificate, old.privateKey))
      .to.have.property('warning')
      .that.includes('expired');
  });

  it('accepts a valid pair after one whose key has another type', () => {
    const { privateKey } = generateKeyPairSync('ed25519');
    const otherType = privateKey.export({ type: 'pkcs8', format: 'pem' });
    const next = issue();
    expect(libraries.checkCertificate(good.certificate, otherType)).to.include({
      problem: 'has a key that does not match the certificate',
    });
    expect(libraries.checkCertificate(next.certificate, next.privateKey)).to.include({ ok: true });
  });

  it('keeps what is usable of a CA bundle', () => {
    const junk = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
    expect(libraries.checkCaBundle(junk + good.certificate)).to.deep.equal({
      ok: true,
      pem: `${good.certificate.trimEnd()}\n`,
    });
    expect(libraries.checkCaBundle(junk)).to.have.property('ok', false);
    expect(libraries.checkCaBundle('')).to.have.property('ok', false);
  });

  for (const [name, chain, key, problem] of [
    ['text that is no certificate', 'x', 'x', 'contains no PEM certificate'],
    ['text that is no key', good.certificate, 'x', 'has an invalid key'],
    [
      'an encrypted key',
      good.certificate,
      '-----BEGIN ENCRYPTED PRIVATE KEY-----',
      'has an encrypted key; decrypt it',
    ],
    [
      'a broken certificate',
      '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----',
      good.privateKey,
      'contains an invalid certificate',
    ],
  ] as const) {
    it(`refuses ${name}`, () => {
      expect(libraries.checkCertificate(chain, key)).to.have.property('problem').that.includes(problem);
    });
  }

  it('reports what RE2 does not take', () => {
    expect(libraries.regexProblem('/a[0-9]+')).to.equal(undefined);
    expect(libraries.regexProblem('(?>a)')).to.be.a('string');
  });

  it('walks through address ranges', () => {
    const range = libraries.parseAddressRange('192.0.2.254/31');
    expect([...(range?.addresses() ?? [])]).to.deep.equal(['192.0.2.254', '192.0.2.255']);
    expect(range?.contains('192.0.2.255')).to.equal(true);
    expect(range?.contains('192.0.3.0')).to.equal(false);
    expect(range?.contains('::1')).to.equal(false);
    expect(libraries.parseAddressRange('nothing')).to.equal(undefined);
    expect(libraries.canonicalAddress('::0:1')).to.equal('::1');
  });
});
