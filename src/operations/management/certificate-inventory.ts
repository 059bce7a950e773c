import { X509Certificate } from 'node:crypto';

import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { ACME_KEY_PREFIX, type Certificate } from '../../shared/ir/tls.js';
import { timestamp } from '../../shared/util/text/format-text.js';
import type { InventoryEntry } from './api/certificates.js';

/** All certificates that are served, those first that expire first. */
export function certificateInventory(configuration: ProxyConfiguration): readonly InventoryEntry[] {
  const users = usersOf(configuration);
  return configuration.certificates
    .flatMap((certificate) => describe(certificate, users.get(certificate.key) ?? new Set()))
    .sort((a, b) => (a.validTo < b.validTo ? -1 : 1));
}

function describe({ key, chain }: Certificate, users: ReadonlySet<string>): readonly InventoryEntry[] {
  const leaf = parse(chain);
  if (!leaf) return [];
  return [
    {
      secret: key.replace(/^Secret\//, ''),
      ...(key.startsWith(ACME_KEY_PREFIX) && { isAutomatic: true as const }),
      names: leaf.subjectAltName ?? '',
      issuer: leaf.issuer,
      serialNumber: leaf.serialNumber,
      validFrom: timestamp(leaf.validFromDate.getTime()),
      validTo: timestamp(leaf.validToDate.getTime()),
      sha256: leaf.fingerprint256,
      usedBy: [...users].sort(),
    },
  ];
}

/** Undefined for what TLS cannot use either, which its listener says. */
function parse(chain: string): X509Certificate | undefined {
  try {
    return new X509Certificate(chain);
  } catch {
    return undefined;
  }
}

/** By key of the certificate. */
function usersOf({ listeners, upstreams }: ProxyConfiguration): ReadonlyMap<string, ReadonlySet<string>> {
  const users = new Map<string, Set<string>>();
  const add = (certificate: string, user: string): void => {
    users.set(certificate, (users.get(certificate) ?? new Set<string>()).add(user));
  };
  for (const server of listeners.flatMap(({ servers }) => servers))
    for (const certificate of server.tls?.certificates ?? [])
      for (const listener of server.listeners) add(certificate, listener);
  for (const { key, tls } of upstreams) if (tls?.clientCertificate) add(tls.clientCertificate, key);
  return users;
}
