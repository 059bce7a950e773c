import { createPrivateKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';

import { SecretBytes } from '../../shared/util/secret-bytes.js';

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** A certificate of the CA with its key. Times are in ms since 1970. */
export interface IssuedCertificate {
  /** PEM, leaf first. */
  readonly chain: string;
  readonly privateKey: SecretBytes;
  readonly leaf: X509Certificate;
  readonly notBefore: number;
  readonly notAfter: number;
}

/** Throws unless TLS can serve the pair for the hostname. Only the certificates of `pem` become the chain. */
export function toIssuedCertificate(
  hostname: string,
  pem: string,
  key = createPrivateKey(pem),
): IssuedCertificate {
  const blocks = pem.match(PEM_CERTIFICATE) ?? [];
  const certificates = blocks.map((block) => new X509Certificate(block));
  const [leaf] = certificates;
  if (!leaf) throw new Error('it contains no PEM certificate');
  if (!leaf.checkPrivateKey(key)) throw new Error('it does not match the key');
  if (leaf.checkHost(hostname, { subject: 'never' }) === undefined)
    throw new Error(`it is not for ${hostname}`);
  const chain = certificates.join('');
  const privateKey = pemOf(key);
  createSecureContext({ cert: chain, key: privateKey });
  return {
    chain,
    privateKey: new SecretBytes(privateKey),
    leaf,
    notBefore: leaf.validFromDate.getTime(),
    notAfter: leaf.validToDate.getTime(),
  };
}

/** For accounts and certificates. */
export function generateKey(): KeyObject {
  return generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).privateKey;
}

export function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' });
}
