import { issueCertificate } from '../../shared/formats/tls/issue-certificate.js';
import type { DefaultCertificate } from '../ingress/default-certificate.js';
import { SecretBytes } from '../../shared/util/secret-bytes.js';

const DAY_MS = 86_400_000;

type FileCertificate = Extract<DefaultCertificate, { file: string }>;

let issued: FileCertificate | undefined;

/** A self-signed certificate for hosts that have none, as ingress-nginx has one. It lasts as long as the process. */
export function fallbackCertificate(): FileCertificate {
  if (issued) return issued;
  const { certificate, privateKey } = issueCertificate({
    commonName: 'trickster-gateway fallback certificate',
    dnsNames: ['ingress.local'],
    usage: 'server',
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + 3650 * DAY_MS),
  });
  return (issued = {
    file: 'fallback-certificate',
    chain: certificate,
    privateKey: new SecretBytes(privateKey),
  });
}

/** Whether a PEM text is that certificate, which differs in each process. */
export function isFallbackCertificate(chain: unknown): boolean {
  return issued !== undefined && issued.chain === chain;
}
