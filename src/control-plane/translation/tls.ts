import type { CertificateNode } from '../graph/references/certificate-node.js';
import type { ListenerNode, TerminationSpec } from '../graph/nodes/listener-node.js';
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

/** Listeners that share a handshake and their CAs refuse what any of their CRLs revokes. Only a list that the CA has signed counts. */
export function withAllRevocations(
  termination: TerminationSpec,
  listeners: readonly ListenerNode[],
): TerminationSpec {
  const { clientValidation } = termination;
  if (!clientValidation) return termination;
  const lists = listeners.flatMap(({ tls }) =>
    tls?.clientValidation?.caBundle === clientValidation.caBundle
      ? (tls.clientValidation.revocations ?? [])
      : [],
  );
  const revocations = [...new Map(lists.map((list) => [list.digest, list])).values()];
  return lists.length === 0
    ? termination
    : { ...termination, clientValidation: { ...clientValidation, revocations } };
}

export function toCertificate({ key, pair }: CertificateNode): Certificate | undefined {
  return pair && { key, chain: pair.chain, privateKey: pair.privateKey };
}
