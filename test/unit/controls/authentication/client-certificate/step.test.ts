import { X509Certificate } from 'node:crypto';
import { expect } from 'chai';
import {
  ClientCertificateAuthenticator,
  type ClientCertificateOptions,
} from '../../../../../src/controls/authentication/client-certificate/step.js';
import type { DownstreamContext } from '../../../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { handshakeOf } from '../../../../../src/engine/pipeline/exchange/downstream/handshake.js';
import type { Server } from '../../../../../src/shared/ir/listener.js';
import { serverOf } from '../../../../support/engine/routing-fixture.js';
import { compilePattern } from '../../../../../src/engine/pipeline/routing/pattern.js';
import { TestAuthority } from '../../../../support/certificates.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

const authority = new TestAuthority('Clients');
const issued = authority.client('alice', { dnsNames: ['alice.users.test'], uris: ['spiffe://test/alice'] });
const certificate = new X509Certificate(issued.certificate);

function shown({ raw, subject, subjectAltName = '' }: X509Certificate): Partial<DownstreamContext> {
  return { secure: true, clientCertificate: { raw, subject, subjectAltName }, isClientVerified: true };
}

function authenticator(options: Partial<ClientCertificateOptions> = {}): ClientCertificateAuthenticator {
  return new ClientCertificateAuthenticator({
    isRequired: true,
    refusesInvalid: false,
    unverifiedStatus: 403,
    names: [],
    headers: [],
    ...options,
  });
}

describe('certificates of clients', () => {
  it('may have an empty subject, and then name their holder by an alternative name', () => {
    const workload = new X509Certificate(authority.client('', { uris: ['spiffe://test/cart'] }).certificate);
    const tested = authenticator({
      names: ['spiffe://test/cart'],
      headers: [{ part: 'subject', header: 'X-Subject' }],
    });
    expect(tested.authenticate(new FakeExchange({}, { context: shown(workload) }))).to.deep.include({
      allowed: true,
      user: 'spiffe://test/cart',
      identity: [],
    });
  });

  it('are told to the backend as they are wanted', () => {
    const tested = authenticator({
      headers: [
        { part: 'verification', header: 'X-Verify' },
        { part: 'subject', header: 'X-Subject' },
        { part: 'issuer', header: 'X-Issuer' },
        { part: 'subject-alt-names', header: 'X-Names' },
        { part: 'fingerprint', header: 'X-Fingerprint' },
        { part: 'certificate', header: 'X-Cert' },
        { part: 'certificate', header: 'Client-Cert' },
      ],
    });
    expect(tested.authenticate(new FakeExchange({}, { context: shown(certificate) }))).to.deep.include({
      allowed: true,
      user: 'CN=alice',
      identity: [
        'x-verify',
        'SUCCESS',
        'x-subject',
        'CN=alice',
        'x-issuer',
        'CN=Clients',
        'x-names',
        'DNS:alice.users.test, URI:spiffe://test/alice',
        'x-fingerprint',
        certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
        'x-cert',
        encodeURIComponent(certificate.toString()),
        'client-cert',
        `:${certificate.raw.toString('base64')}:`,
      ],
    });
  });

  it('have to be there and verified, unless they are only told about', () => {
    const headers = [{ part: 'verification', header: 'x-verify' }] as const;
    const unverified = { ...shown(certificate), isClientVerified: false };
    for (const [context, verification] of [
      [{}, 'NONE'],
      [unverified, 'FAILED:the certificate was not verified'],
    ] as const) {
      const exchange = new FakeExchange({}, { context });
      expect(authenticator({ headers }).authenticate(exchange)).to.include({ allowed: false, status: 403 });
      expect(authenticator({ headers, isRequired: false }).authenticate(exchange)).to.deep.equal({
        allowed: true,
        user: '',
        identity: ['x-verify', verification],
      });
    }
  });

  it("are verified with the Gateway's CAs where the handshake has taken any, but not with those of other Ingresses", () => {
    const tested = authenticator();
    const isAllowed = ({ certificate: caBundle }: TestAuthority, more: Partial<Server> = {}): boolean => {
      const tls = { certificates: [], clientValidation: { mode: 'insecure-fallback', caBundle } } as const;
      const handshake = handshakeOf('', { ...serverOf('', []), tls, ...more });
      const context = { ...shown(certificate), isClientVerified: false, handshake };
      return tested.authenticate(new FakeExchange({}, { context })).allowed;
    };
    expect(isAllowed(authority)).to.equal(true);
    expect(isAllowed(new TestAuthority('Clients'))).to.equal(false);
    expect(isAllowed(authority, { ingress: 'own-handshake' })).to.equal(false);
  });

  it('are verified here where the handshake has taken any', () => {
    const unverified = { ...shown(certificate), isClientVerified: false };
    const exchange = new FakeExchange({}, { context: unverified });
    const verdictFor = (...cas: TestAuthority[]): boolean =>
      authenticator({
        trust: { caBundle: cas.map(({ certificate: pem }) => pem).join('') },
      }).authenticate(exchange).allowed;
    expect(verdictFor(new TestAuthority('Others'), authority)).to.equal(true);
    expect(verdictFor(new TestAuthority('Clients'))).to.equal(false);
  });

  for (const [what, options, isIn] of [
    ['one of the names', { names: ['x.test', 'ALICE.users.test'] }, true],
    ['a URI', { names: ['spiffe://test/alice'] }, true],
    ['any name below', { names: ['*.users.test'] }, true],
    ['another name', { names: ['bob.users.test', 'users.test', '*.lice.users.test'] }, false],
    ['a subject', { subject: compilePattern('CN=(alice|bob)') }, true],
    ['another subject', { subject: compilePattern('CN=ali') }, false],
  ] as const) {
    it(`are ${isIn ? 'let in' : 'refused'} when ${what} is requested`, () => {
      const exchange = new FakeExchange({}, { context: shown(certificate) });
      expect(authenticator(options).authenticate(exchange).allowed).to.equal(isIn);
    });
  }

  it("have nginx's format for Ingresses, and UTF-8 in policies under any header name", () => {
    const context = shown(new X509Certificate(authority.client('Jürgen').certificate));
    const verdictOf = (header: string, pattern: string, hasNginxNames = false) =>
      authenticator({
        headers: [{ part: 'subject', header }],
        subject: compilePattern(pattern),
        hasNginxNames,
      }).authenticate(new FakeExchange({}, { context }));
    expect(verdictOf('ssl-client-subject-dn', String.raw`CN=J\\C3\\BCrgen`, true)).to.deep.include({
      user: 'CN=Jürgen',
      identity: ['ssl-client-subject-dn', String.raw`CN=J\C3\BCrgen`],
    });
    for (const header of ['ssl-client-subject-dn', 'x-subject'])
      expect(verdictOf(header, 'CN=Jürgen')).to.deep.include({
        identity: [header, Buffer.from('CN=Jürgen').toString('latin1')],
      });
  });

  it('that are refused can be sent elsewhere', () => {
    const verdict = authenticator({ refusalUrl: 'https://help.test/' }).authenticate(new FakeExchange());
    expect(verdict).to.include({ allowed: false, status: 302 });
  });
});
