import { CertificateChoice } from '../../engine/transport/tls/certificate-choice.js';
import type { Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Certificate } from '../../shared/ir/tls.js';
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
