/**
 * Verifies client certificates (RFC 5280 section 6.1) where OpenSSL cannot be called: koffi's binary is an optional
 * package that some platforms lack, and Node may not export OpenSSL. The gateway then serves with Node's TLS, which
 * verifies only during a handshake. This verifier refuses constraints that it cannot check, and ignores key strength.
 */
import { X509Certificate } from 'node:crypto';
import { createRequire } from 'node:module';

import type * as Schema from '@peculiar/asn1-schema';
import type * as X509 from '@peculiar/asn1-x509';

import { certificatesOf } from '../../../shared/formats/tls/certificates.js';
import type { VerifiedChain } from '../openssl/trust-store.js';
import type { PeerCertificate } from '../transport.js';

const require = createRequire(import.meta.url);

/** `clientAuth` of RFC 5280 section 4.2.1.12. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
/** This limit on the certificates that a client sends bounds the signature checks. */
const MAX_ISSUERS = 16;
const UNVERIFIED = 'unable to verify the first certificate';

type Path = readonly X509Certificate[];

export class FallbackTrustStore {
  readonly #authorities: readonly X509Certificate[];

  /** Throws if the bundle has no certificate, or an invalid one. */
  constructor(caBundle: string) {
    this.#authorities = certificatesOf(caBundle);
    if (this.#authorities.length === 0) throw new Error('CA bundle: no certificate');
  }

  /** Returns the reason, in the words of OpenSSL, if the certificate is invalid. */
  verify(peer: PeerCertificate): VerifiedChain | string {
    return this.#check(peer, ({ ca }) => ca, pathProblem);
  }

  /** The handshake has checked usages and constraints. It also accepts a version 1 root, which is not marked as a CA. */
  chainOf(peer: PeerCertificate): VerifiedChain | string {
    return this.#check(peer, ({ ca, issuer, subject }) => ca || issuer === subject);
  }

  #check(
    peer: PeerCertificate,
    isAnchor: (certificate: X509Certificate) => boolean,
    problemOf?: (path: Path) => string | undefined,
  ): VerifiedChain | string {
    try {
      const path = this.#pathOf(
        peer,
        this.#authorities.filter((one) => isAnchor(one) && !hasExpired(one)),
      );
      return path ? (problemOf?.(path) ?? toChain(path)) : UNVERIFIED;
    } catch {
      return 'a certificate cannot be read';
    }
  }

  /** Builds the path from the client's certificate to the bundle, in which each certificate is signed by the next. */
  #pathOf({ raw, issuers = [] }: PeerCertificate, anchors: readonly X509Certificate[]): Path | undefined {
    const leaf = new X509Certificate(raw);
    const unvisited = new Set(issuers.slice(0, MAX_ISSUERS).map((der) => new X509Certificate(der)));
    const pathFrom = (certificate: X509Certificate): Path | undefined => {
      const authority = anchors.find((one) => isSignedBy(certificate, one));
      if (authority) return [certificate, authority];
      // An expired copy of an intermediate CA may precede its renewal.
      for (const issuer of [...unvisited].sort((a, b) => Number(hasExpired(a)) - Number(hasExpired(b)))) {
        const isNext = issuer.ca && isSignedBy(certificate, issuer) && unvisited.delete(issuer);
        const rest = isNext && pathFrom(issuer);
        if (rest) return [certificate, ...rest];
      }
      return undefined;
    };
    return pathFrom(leaf) ?? (this.#authorities.some((one) => one.raw.equals(raw)) ? [leaf] : undefined);
  }
}

function toChain(path: Path): VerifiedChain | string {
  const now = Date.now();
  if (path.slice(0, -1).some(({ validFrom }) => now < Date.parse(validFrom)))
    return 'certificate is not yet valid';
  if (path.some(hasExpired)) return 'certificate has expired';
  return { chain: path.map(({ raw }) => raw), untrusted: path.length - 1 };
}

function hasExpired({ validTo }: X509Certificate): boolean {
  return Date.now() > Date.parse(validTo);
}

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function pathProblem(path: Path): string | undefined {
  const problems = path.slice(0, Math.max(path.length - 1, 1)).map(usageProblem);
  return problems.find((one) => one !== undefined) ?? constraintProblem(path.slice(1));
}

/** A server certificate must not be accepted as a client certificate of the same CA. */
function usageProblem({ keyUsage }: X509Certificate): string | undefined {
  const uses = keyUsage as readonly string[] | undefined;
  return uses && !uses.includes(CLIENT_AUTH) ? 'unsupported certificate purpose' : undefined;
}

/** Checks the constraints that CAs put on the certificates below them. A single CA is exempt, because the policy names it. */
function constraintProblem(issuers: readonly X509Certificate[]): string | undefined {
  if (issuers.length <= 1) return undefined;
  const types = x509();
  const understood = [
    types.id_ce_basicConstraints,
    types.id_ce_keyUsage,
    types.id_ce_extKeyUsage,
    types.id_ce_subjectAltName,
  ];
  for (const [below, issuer] of issuers.entries())
    for (const { extnID, critical, extnValue } of parse(issuer).extensions ?? new types.Extensions()) {
      if (extnID === types.id_ce_nameConstraints || (critical && !understood.includes(extnID)))
        return 'unhandled critical extension';
      if (extnID !== types.id_ce_basicConstraints) continue;
      const { pathLenConstraint = Infinity } = convert().parse(extnValue, types.BasicConstraints);
      if (below > pathLenConstraint) return 'path length constraint exceeded';
    }
  return undefined;
}

function parse({ raw }: X509Certificate): X509.TBSCertificate {
  return convert().parse(raw, x509().Certificate).tbsCertificate;
}

/** The ASN.1 libraries are rarely needed, so they load on first use. */
function convert(): typeof Schema.AsnConvert {
  return (require('@peculiar/asn1-schema') as typeof Schema).AsnConvert;
}

function x509(): typeof X509 {
  return require('@peculiar/asn1-x509') as typeof X509;
}
