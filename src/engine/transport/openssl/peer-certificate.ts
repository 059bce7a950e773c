import { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from '../transport.js';
import type { OpenSsl } from './library.js';

/** Reads the certificate that the client of the connection `ssl` presented. */
export function readPeerCertificate(openssl: OpenSsl, ssl: number): PeerCertificate | undefined {
  const { c } = openssl;
  const own = c.SSL_get0_peer_certificate(ssl);
  if (own === 0) return undefined;
  const raw = toDer(openssl, own);
  const { subject, subjectAltName = '' } = new X509Certificate(raw);
  // The chain as far as OpenSSL could build it, verified or not. Without a chain the count is -1.
  const chain = c.SSL_get0_verified_chain(ssl);
  const issuers = Array.from({ length: c.OPENSSL_sk_num(chain) - 1 }, (_, index) =>
    toDer(openssl, c.OPENSSL_sk_value(chain, index + 1)),
  );
  return { subject, subjectAltName, raw, issuers };
}

function toDer(openssl: OpenSsl, certificate: number): Buffer {
  const bio = openssl.createBio();
  openssl.c.i2d_X509_bio(bio, certificate);
  const der = openssl.takeAll(bio);
  openssl.c.BIO_free(bio);
  return der;
}
