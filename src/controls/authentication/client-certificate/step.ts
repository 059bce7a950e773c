import { X509Certificate } from 'node:crypto';

import type { DownstreamContext } from '../../../engine/pipeline/exchange/downstream/downstream.js';
import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import { FieldList } from '../../../engine/pipeline/exchange/message/fields.js';
import { compilePattern, type Pattern } from '../../../engine/pipeline/routing/pattern.js';
import { alternativeNamesOf } from '../../../engine/transport/tls/identity.js';
import type { PeerCertificate } from '../../../engine/transport/transport.js';
import { revocationListsOf } from '../../../shared/formats/tls/x509-details.js';
import {
  type Admission,
  type Authenticator,
  type Denial,
  denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import type { MethodStep } from '../authenticator.js';
import { fieldValueOf, IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import type { ClientCertificateAuth } from './config.js';
import {
  certificatesOf,
  chainProblem,
  distinguishedName,
  type Trust,
} from '../../../shared/formats/tls/verify-chain.js';

/** A part of the client certificate that can be passed to a backend. */
export type CertificatePart =
  | 'verification'
  | 'subject'
  | 'issuer'
  | 'subject-alt-names'
  | 'serial-number'
  | 'fingerprint'
  | 'certificate';

/** If no CAs are given, those of the Gateway apply. */
export interface ClientCertificateOptions extends Trust {
  /** Rejects requests without a valid certificate. */
  readonly isRequired: boolean;
  /** Rejects a client whose certificate fails verification, even if a certificate is optional. */
  readonly refusesInvalid: boolean;
  /** The status for requests that are rejected for lack of a valid certificate. */
  readonly unverifiedStatus: number;
  /**
   * The certificate must have one of these alternative names. `*.a.test` matches any subdomain. If empty, any name is
   * allowed.
   */
  readonly names: readonly string[];
  /** The pattern that the subject, in RFC 4514 form, must match. */
  readonly subject?: Pattern | undefined;
  readonly headers: readonly { readonly part: CertificatePart; readonly header: string }[];
  /** The URL that rejected clients are redirected to. Default: respond with 403. */
  readonly refusalUrl?: string | undefined;
  /** In ms since 1970. */
  readonly now: () => number;
}

/** Authenticates by the certificate of the client's TLS connection. It is checked once per connection. */
export class ClientCertificateAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly #options: ClientCertificateOptions;
  readonly #verdicts = new WeakMap<DownstreamContext, Verdict>();
  #gateway: { readonly bundle: string } & Pick<Trust, 'authorities'> = { bundle: '', authorities: [] };

  constructor(options: ClientCertificateOptions) {
    this.#options = options;
    this.identityFields = new IdentityFields(options.headers.map(({ header }) => header));
  }

  authenticate({ context }: AuthExchange): Verdict {
    let verdict = this.#verdicts.get(context);
    if (!verdict) {
      verdict = this.#evaluate(context);
      this.#verdicts.set(context, verdict);
    }
    return verdict;
  }

  #evaluate(context: DownstreamContext): Verdict {
    const { isRequired, refusesInvalid, unverifiedStatus } = this.#options;
    const shown = context.clientCertificate;
    if (!shown) {
      return isRequired
        ? this.#refusal(unverifiedStatus, 'the client sent no certificate')
        : { allowed: true, user: '', identity: this.#identityOf(undefined, 'NONE') };
    }
    const certificate = new X509Certificate(shown.raw);
    const problem = this.#problemOf(shown, context);
    if ((isRequired || refusesInvalid) && problem !== undefined)
      return this.#refusal(unverifiedStatus, `invalid client certificate: ${problem}`);
    const name = distinguishedName(certificate.subject);
    if (problem === undefined && !this.#isWanted(certificate, name))
      return this.#refusal(403, 'the client certificate has none of the allowed names');
    const identity = this.#identityOf(certificate, problem === undefined ? 'SUCCESS' : `FAILED:${problem}`);
    return problem === undefined
      ? { allowed: true, identity, ...holderOf(certificate, name) }
      : { allowed: true, user: '', identity };
  }

  #isWanted(certificate: X509Certificate, name: string): boolean {
    const { names, subject } = this.#options;
    return (names.length === 0 || hasName(certificate, names)) && subject?.test(name) !== false;
  }

  #problemOf(
    { raw, issuers = [] }: PeerCertificate,
    { isClientVerified, handshake }: DownstreamContext,
  ): string | undefined {
    const options = this.#options;
    if (options.authorities.length === 0 && isClientVerified) return undefined;
    // With `AllowInsecureFallback`, the handshake has accepted the certificate without a check.
    const authorities =
      options.authorities.length > 0 ? options.authorities : this.#gatewayAuthorities(handshake?.clientCa);
    if (authorities.length === 0) return 'the certificate was not verified';
    return chainProblem([raw, ...issuers], { ...options, authorities }, options.now());
  }

  #gatewayAuthorities(bundle = ''): readonly X509Certificate[] {
    if (this.#gateway.bundle !== bundle) this.#gateway = { bundle, authorities: certificatesOf(bundle) };
    return this.#gateway.authorities;
  }

  #refusal(status: number, detail: string): Denial {
    const { refusalUrl } = this.#options;
    if (refusalUrl === undefined) return denial(status, detail);
    const fields = new FieldList(['location', refusalUrl, 'cache-control', 'no-store']);
    return { ...denial(302, detail), response: { fields, body: Buffer.alloc(0) } };
  }

  #identityOf(certificate: X509Certificate | undefined, verification: string): readonly string[] {
    return this.#options.headers.flatMap(({ part, header }) => {
      const value = part === 'verification' ? verification : certificate && partOf(certificate, part, header);
      const text = value === undefined ? undefined : fieldValueOf(value);
      return text === undefined || text === '' ? [] : [header.toLowerCase(), text];
    });
  }
}

/** A workload certificate (SPIFFE) has an empty or shared subject, and its identity in the alternative names. */
function holderOf(
  { issuer, subjectAltName = '' }: X509Certificate,
  subject: string,
): Pick<Admission, 'user' | 'principal'> {
  const user = subject === '' ? (alternativeNamesOf(subjectAltName)[0]?.value ?? '') : subject;
  return {
    user,
    principal: user === '' ? '' : JSON.stringify(['certificate', issuer, subject, subjectAltName]),
  };
}

function partOf(
  certificate: X509Certificate,
  part: Exclude<CertificatePart, 'verification'>,
  header: string,
): string | undefined {
  switch (part) {
    case 'subject':
      return distinguishedName(certificate.subject);
    case 'issuer':
      return distinguishedName(certificate.issuer);
    case 'subject-alt-names':
      return certificate.subjectAltName;
    case 'serial-number':
      return certificate.serialNumber;
    case 'fingerprint':
      return certificate.fingerprint256.replaceAll(':', '').toLowerCase();
    case 'certificate':
      // RFC 9440 section 2.2 defines the format for the header of this name. Any other header uses nginx's format.
      return header.toLowerCase() === 'client-cert'
        ? `:${certificate.raw.toString('base64')}:`
        : encodeURIComponent(certificate.toString());
  }
}

function hasName({ subjectAltName = '' }: X509Certificate, wanted: readonly string[]): boolean {
  const names = alternativeNamesOf(subjectAltName);
  return names.some(({ type, value }) =>
    wanted.some((one) => {
      const isBelow = type === 'DNS' && one.startsWith('*.');
      return isBelow
        ? value.toLowerCase().endsWith(one.slice(1).toLowerCase())
        : value === one || (type === 'DNS' && value.toLowerCase() === one.toLowerCase());
    }),
  );
}

export const clientCertificateStep: MethodStep<ClientCertificateAuth> = {
  compile: (method) =>
    new ClientCertificateAuthenticator({
      ...method,
      authorities: certificatesOf(method.caBundle ?? ''),
      revocations: method.crl === undefined ? undefined : (revocationListsOf(method.crl) ?? []),
      subject: method.subject === undefined ? undefined : compilePattern(method.subject),
      now: Date.now,
    }),
};
