import { X509Certificate } from 'node:crypto';

import { CertificateChoice } from '../../engine/transport/tls/certificate-choice.js';
import type { Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Certificate } from '../../shared/ir/tls.js';
import { dnsNames } from '../../shared/formats/tls/certificates.js';
import { validityOf } from '../../shared/formats/tls/chain-validity.js';

/**
 * The certificates that the engine selects for a server name, one for each key type. Empty if one of the server's
 * certificates is unknown, as those of other namespaces are in a team's view.
 */
export function presentedCertificates(
  { certificates }: ProxyConfiguration,
  server: Server | undefined,
  serverName: string,
): readonly Certificate[] {
  const keys = server?.tls?.certificates ?? [];
  const known = keys
    .flatMap((key) => certificates.find((one) => one.key === key) ?? [])
    .filter((one) => validityOf(one));
  if (known.length === 0 || known.length < keys.length) return [];
  const pairs = known.map(({ chain }) => ({ chain, privateKey: '' }));
  const chosen = new CertificateChoice(pairs, (suited) => suited).find(serverName);
  return chosen.flatMap(({ chain }) => known.find((one) => one.chain === chain) ?? []);
}

/** Whether every listener that has the certificate presents another one for each of its names. */
export function isStaged(certificate: Certificate, configuration: ProxyConfiguration): boolean {
  const names = dnsNames(new X509Certificate(certificate.chain));
  const choices = configuration.listeners
    .flatMap(({ servers }) => servers)
    .filter(({ tls }) => tls?.certificates.includes(certificate.key))
    .flatMap((server) => {
      const isExact = server.hostname !== '' && !server.hostname.startsWith('*');
      return (isExact ? [server.hostname] : names).map((name) =>
        presentedCertificates(configuration, server, name),
      );
    });
  return choices.length > 0 && choices.every((chosen) => chosen.length > 0 && !chosen.includes(certificate));
}
