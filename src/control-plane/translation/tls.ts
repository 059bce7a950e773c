import type { CertificateNode } from '../graph/references/certificate-node.js';
import type { TerminationSpec } from '../graph/nodes/listener-node.js';
import type { Certificate, ServerTls } from '../../shared/ir/tls.js';

/** The TLS termination settings of a listener. Undefined for passthrough. */
export function toServerTls({
  mode,
  certificates,
  clientValidation,
  parameters,
  http3,
}: TerminationSpec): ServerTls | undefined {
  if (mode === 'passthrough') return undefined;
  return {
    certificates: certificates.map(({ key }) => key),
    ...(clientValidation && { clientValidation }),
    ...(parameters && { parameters }),
    ...(http3?.status === 'True' && { http3: true }),
  };
}

export function toCertificate({ key, pair }: CertificateNode): Certificate | undefined {
  return pair && { key, chain: pair.chain, privateKey: pair.privateKey };
}
